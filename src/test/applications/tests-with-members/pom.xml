<?xml version="1.0" encoding="UTF-8"?>
<!-- Tests with three members, and without the server's libraries -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>application</groupId>
    <artifactId>application</artifactId>
    <version>1</version>
  </parent>
  <artifactId>tests-with-members</artifactId>

  <properties>
    <maven.main.skip>true</maven.main.skip>
    <exec.skip>true</exec.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>sampo</groupId>
      <artifactId>sampo-grpc</artifactId>
      <version>${sampo.version}</version>
    </dependency>
    <dependency>
      <groupId>sampo</groupId>
      <artifactId>sampo-junit</artifactId>
      <version>${sampo.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <version>5.14.5</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <testSourceDirectory>tests</testSourceDirectory>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.7.0</version>
        <configuration>
          <!-- The members must not look for a file that only the tests have. -->
          <argLine>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dconfig.resource=of-the-tests.conf</argLine>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
