plugins {
    java
}

repositories {
    mavenCentral()
    mavenLocal()
}

dependencies {
    implementation("org.apache.kafka:kafka-clients:4.4.0")
    testImplementation("io.highwater:highwater-testkit:0.11.0")
    testImplementation("org.junit.jupiter:junit-jupiter:6.1.3")
    testRuntimeOnly("org.junit.platform:junit-platform-launcher")
}

tasks.test {
    useJUnitPlatform()
    jvmArgs("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
}
