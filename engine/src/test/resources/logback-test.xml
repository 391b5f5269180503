<configuration>
  <!-- Failures that a test provokes are told without their stack traces. -->
  <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%level %logger{0}: %msg%n%nopex</pattern>
    </encoder>
  </appender>
  <logger name="dev.vez.engine.delivery.ClockJumpWarnings" level="INFO"/>
  <logger name="dev.vez.engine.cluster.membership.MembershipReconciler" level="WARN"/>
  <root level="ERROR">
    <appender-ref ref="OUT"/>
  </root>
</configuration>
