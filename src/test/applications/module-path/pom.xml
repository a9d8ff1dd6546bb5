<?xml version="1.0" encoding="UTF-8"?>
<!-- The program of grpc-only as a module, with all its libraries on the module path -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>application</groupId>
    <artifactId>application</artifactId>
    <version>1</version>
  </parent>
  <artifactId>module-path</artifactId>

  <dependencies>
    <dependency>
      <groupId>sampo</groupId>
      <artifactId>sampo-grpc</artifactId>
      <version>${sampo.version}</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-compile</id>
            <configuration>
              <compileSourceRoots>
                <root>${project.basedir}/src</root>
                <root>${project.basedir}/../grpc-only/src</root>
              </compileSourceRoots>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <configuration>
          <arguments combine.self="override">
            <argument>-XX:TieredStopAtLevel=1</argument>
            <argument>-XX:+UseSerialGC</argument>
            <argument>--module-path</argument>
            <modulepath/>
            <argument>--module=application/application.Application</argument>
            <argument>${project.artifactId}</argument>
            <argument>${contact.point}</argument>
            <argument>${endpoint}</argument>
            <argument>${tls.endpoint}</argument>
            <argument>${tls.directory}</argument>
          </arguments>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
