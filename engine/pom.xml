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

  <artifactId>vez-engine</artifactId>
  <name>Vez engine</name>
  <description>The application core: group loops, leadership, timers, back-pressure, the codec of log entries.</description>

  <properties>
    <vez.banned>*</vez.banned>
    <vez.allowed>dev.vez:vez-domain, dev.vez:vez-ports, com.google.protobuf:protobuf-java, org.slf4j:slf4j-api</vez.allowed>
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
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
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

  <build>
    <plugins>
      <!-- For BuildVersion. No time and no machine in it: the same commit gives the same bytes. git itself is asked,
           since plugins name the wrong commit in a worktree; a source archive has no commit. The file is only written
           if it changes, so that modules above need not be compiled again. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>build-properties</id>
            <phase>generate-resources</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>sh</executable>
              <arguments>
                <argument>-c</argument>
                <argument>commit=$(git describe --always --dirty --abbrev=10 --exclude='*' 2&gt;/dev/null || true)
                  text=$(printf 'version=%s\ncommit=%s' "$1" "$commit")
                  mkdir -p "$2"
                  [ "$text" = "$(cat "$2/build.properties" 2&gt;/dev/null)" ] || printf '%s\n' "$text" &gt;"$2/build.properties"</argument>
                <argument>sh</argument>
                <argument>${project.version}</argument>
                <argument>${project.build.outputDirectory}/dev/vez/engine</argument>
              </arguments>
              <workingDirectory>${project.basedir}</workingDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
