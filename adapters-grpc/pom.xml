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

  <artifactId>vez-adapters-grpc</artifactId>
  <name>Vez adapter: grpc</name>
  <description>The gRPC services.</description>

  <properties>
    <vez.allowed>dev.vez:vez-domain, dev.vez:vez-ports, dev.vez:vez-protos, io.grpc:*</vez.allowed>
    <!-- mvn -Pfuzz -->
    <vez.fuzz.skip>false</vez.fuzz.skip>
    <vez.fuzz.target>dev.vez.adapters.grpc.RequestFuzz</vez.fuzz.target>
    <vez.fuzz.instrument>dev.vez.**:com.google.protobuf.**</vez.fuzz.instrument>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.vez</groupId>
      <artifactId>vez-domain</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.vez</groupId>
      <artifactId>vez-ports</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.vez</groupId>
      <artifactId>vez-contracts</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.vez</groupId>
      <artifactId>vez-protos</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-stub</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-inprocess</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-protobuf</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty-shaded</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-services</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.api.grpc</groupId>
      <artifactId>proto-google-common-protos</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
