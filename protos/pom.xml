<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.vez</groupId>
    <artifactId>vez</artifactId>
    <version>1.0.0-rc.1</version>
  </parent>

  <artifactId>vez-protos</artifactId>
  <name>Vez protos</name>
  <description>The wire protocol and its generated types.</description>

  <properties>
    <vez.allowed>io.grpc:*</vez.allowed>
    <!-- The client uses it. -->
    <vez.release>17</vez.release>
    <protobuf.version>${protobuf-client.version}</protobuf.version>
    <!-- -Dvez.docs=write regenerates docs/reference/grpc instead of comparing with it. -->
    <vez.docs>compare</vez.docs>
  </properties>

  <dependencies>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-stub</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-protobuf</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>dev.vez.protos</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <vez.descriptors>${project.build.directory}/descriptors/api.desc</vez.descriptors>
            <vez.docs>${vez.docs}</vez.docs>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <configuration>
          <!-- With the comments, for the reference in docs/reference/grpc. -->
          <outputDescriptorFile>${project.build.directory}/descriptors/api.desc</outputDescriptorFile>
          <outputDescriptorIncludeImports>true</outputDescriptorIncludeImports>
          <outputDescriptorIncludeSourceInfo>true</outputDescriptorIncludeSourceInfo>
          <binaryMavenPlugins>
            <binaryMavenPlugin>
              <groupId>io.grpc</groupId>
              <artifactId>protoc-gen-grpc-java</artifactId>
              <version>${protoc-gen-grpc-java.version}</version>
              <options>@generated=omit</options>
            </binaryMavenPlugin>
          </binaryMavenPlugins>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
