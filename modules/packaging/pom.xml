<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>sampo</groupId>
    <artifactId>sampo-part</artifactId>
    <version>0.7.0-SNAPSHOT</version>
    <relativePath>../part/pom.xml</relativePath>
  </parent>
  <artifactId>sampo-packaging</artifactId>
  <name>Sampo packaging</name>
  <description>Programs that run with sampo.jar to make its man pages and AOT caches.</description>

  <dependencies>
    <dependency>
      <groupId>sampo</groupId>
      <artifactId>sampo-cli</artifactId>
      <version>${project.version}</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Beside sampo.jar, where ops/package and ops/dev/aot find it. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <outputDirectory>../../${output.directory}</outputDirectory>
        </configuration>
        <executions>
          <execution>
            <id>fixtures</id>
            <phase>none</phase>
          </execution>
        </executions>
      </plugin>
    </plugins>
    <finalName>sampo-packaging</finalName>
  </build>
</project>
