<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.vez</groupId>
    <artifactId>vez</artifactId>
    <version>1.0.0-rc.1</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>vez-system-tests</artifactId>
  <name>Vez system tests</name>
  <description>Tests of whole brokers and clusters, and of the architecture. It has no product code.</description>

  <properties>
    <!-- Test classes that run at a time. They often wait for processes, elections and leases. -->
    <vez.forks>2</vez.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.vez</groupId>
      <artifactId>vez-cli</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.vez</groupId>
      <artifactId>vez-cli</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.vez</groupId>
      <artifactId>vez-app</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.vez</groupId>
      <artifactId>vez-contracts</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- ArchitectureTest checks its classes too. -->
    <dependency>
      <groupId>dev.vez</groupId>
      <artifactId>vez-simulation</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>sqs</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Contains axe-core, which checks the accessibility of the web console. -->
    <dependency>
      <groupId>com.deque.html.axe-core</groupId>
      <artifactId>playwright</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- An S3 server, and the libraries that it needs. -->
    <dependency>
      <groupId>org.gaul</groupId>
      <artifactId>s3proxy</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>tools.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-xml</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>jakarta.servlet</groupId>
      <artifactId>jakarta.servlet-api</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <forkCount>${vez.forks}</forkCount>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Trains a class data sharing (CDS) archive, which saves a third of each broker's start-up. Training takes half a
         minute, so it only pays off if many tests start processes. It runs first, so that it does not compete with them for CPU. -->
    <profile>
      <id>cds</id>
      <properties>
        <vez.cds.folder>${project.build.directory}/cds</vez.cds.folder>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <id>delete-cds-archive</id>
                <phase>package</phase>
                <goals>
                  <goal>clean</goal>
                </goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset>
                      <directory>${vez.cds.folder}</directory>
                    </fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>train-cds-archive</id>
                <phase>pre-integration-test</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>java</executable>
                  <commandlineArgs>
                    ${argLine} -XX:ArchiveClassesAtExit=vez.jsa
                    -cp "${maven.multiModuleProjectDirectory}/cli/target/vez/lib/vez-cli.jar"
                    dev.vez.cli.StartUpTraining "${vez.cds.folder}"
                  </commandlineArgs>
                  <workingDirectory>${vez.cds.folder}</workingDirectory>
                  <outputFile>${vez.cds.folder}/training.log</outputFile>
                  <timeout>600000</timeout>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <vez.cds.archive>${vez.cds.folder}/vez.jsa</vez.cds.archive>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
