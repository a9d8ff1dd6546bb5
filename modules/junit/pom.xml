<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>sampo</groupId>
    <artifactId>sampo-parent</artifactId>
    <version>0.7.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>sampo-junit</artifactId>
  <name>Sampo for JUnit</name>
  <description>Members of Sampo for the tests of an application, without the server's libraries.</description>

  <properties>
    <maven.compiler.release>${application.release}</maven.compiler.release>
  </properties>

  <dependencies>
    <dependency>
      <groupId>sampo</groupId>
      <artifactId>sampo-grpc</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>sampo</groupId>
      <artifactId>sampo-program</artifactId>
      <version>${project.version}</version>
      <scope>runtime</scope>
    </dependency>
    <!-- Applications bring JUnit themselves. -->
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <version>${junit.version}</version>
      <scope>provided</scope>
    </dependency>
    <!-- Used only beside the artifact sampo, which brings it. -->
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-actor-typed_${scala.binary}</artifactId>
      <version>${pekko.version}</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <!--
    The sources and the tests are those of the server. It cannot depend on this module, because
    this module needs its jar. So both artifacts have the classes that run in the JVM of the tests.
  -->
  <build>
    <sourceDirectory>${project.build.directory}/generated-sources/junit</sourceDirectory>
    <plugins>
      <!-- sampo-grpc has no classes, so its directory on the class path does not exist. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs combine.children="append">
            <arg>-Xlint:-path</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>sources-of-the-server</id>
            <phase>generate-sources</phase>
            <goals>
              <goal>copy-resources</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.sourceDirectory}/sampo/junit</outputDirectory>
              <resources>
                <resource>
                  <directory>../server/src/main/java/sampo/junit</directory>
                  <excludes>
                    <exclude>EmbeddedMember.java</exclude>
                    <exclude>MemberHost.java</exclude>
                  </excludes>
                </resource>
              </resources>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
