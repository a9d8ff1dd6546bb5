<?xml version="1.0" encoding="UTF-8"?>
<!--
  Applications with the dependencies that docs/guides/java.md describes, in several orders and versions, each as a team may
  have them. Those without sources run the same program. src/test/sh/samples runs them on JDK 17.
-->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>application</groupId>
  <artifactId>application</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <modules>
    <module>client-first</module>
    <module>client-last</module>
    <module>oldest-pekko</module>
    <module>oldest-persistence</module>
    <module>persistence-tck</module>
    <module>oldest-adapters</module>
    <module>remembered-entities</module>
    <module>older-grpc</module>
    <module>old-netty</module>
    <module>oldest-libraries</module>
    <module>order-service</module>
    <module>tests-with-members</module>
    <module>grpc-only</module>
    <module>module-path</module>
    <module>grpc-service</module>
    <module>grpc-and-java</module>
    <module>unusable-protobuf</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <maven.compiler.release>17</maven.compiler.release>
    <sampo.version>0.7.0-SNAPSHOT</sampo.version>
  </properties>

  <build>
    <sourceDirectory>../src</sourceDirectory>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.8.1</version>
        <executions>
          <execution>
            <phase>verify</phase>
            <goals>
              <goal>exec</goal>
            </goals>
          </execution>
        </executions>
        <!-- A JVM for each: in Maven's, threads that outlive one application would fail in the log of the next. -->
        <configuration>
          <executable>${java.home}/bin/java</executable>
          <arguments>
            <argument>-XX:TieredStopAtLevel=1</argument>
            <argument>-XX:+UseSerialGC</argument>
            <argument>-Dcontact.point=${contact.point}</argument>
            <argument>-Dsampo.client.peer-secret-file=${sampo.client.peer-secret-file}</argument>
            <argument>-classpath</argument>
            <classpath/>
            <argument>application.Application</argument>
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
