package dev.vez.adapters.grpc.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.adapters.grpc.FakeAccess;
import dev.vez.adapters.grpc.ManualTime;
import dev.vez.adapters.grpc.TestServer;
import dev.vez.adapters.grpc.call.CallRelay;
import dev.vez.ports.telemetry.AuditLog;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import java.util.List;
import org.junit.jupiter.api.Test;

class MethodPermissionsTest {

  private final ManualTime time = new ManualTime();

  @Test
  void shouldDefineAPermissionForEveryMethodOfTheServer() {
    FakeAccess access = FakeAccess.ofFakes();
    BrokerApi api =
        new BrokerApi(
            access, access, CallRelay.NONE, true, () -> 3, AuditLog.NONE, TestServer.VERSION);
    try (GrpcServer server = new GrpcServer(TestServer.settings(), api, time, time, List.of())) {
      List<MethodDescriptor<?, ?>> methods =
          server.services().stream()
              .flatMap(service -> service.getMethods().stream())
              .<MethodDescriptor<?, ?>>map(ServerMethodDefinition::getMethodDescriptor)
              .toList();

      assertThat(methods).hasSizeGreaterThan(30);
      assertThat(methods)
          .allSatisfy(
              method ->
                  assertThat(MethodPermissions.of(method))
                      .as(method.getFullMethodName())
                      .isNotNull());
      assertThat(methods)
          .filteredOn(method -> method.getFullMethodName().matches(".*/(Get|List).*"))
          .hasSizeGreaterThan(5)
          .as("methods that only read have the option idempotency_level = NO_SIDE_EFFECTS")
          .allMatch(MethodDescriptor::isSafe);
    }
  }
}
