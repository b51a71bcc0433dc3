plugins {
    java
}

repositories {
    mavenCentral()
    mavenLocal()
}

dependencies {
    implementation("org.apache.kafka:kafka-clients:4.3.0")
    testImplementation("io.highwater:highwater-testkit:0.10.0")
    testImplementation("org.junit.jupiter:junit-jupiter:5.14.5")
    testRuntimeOnly("org.junit.platform:junit-platform-launcher")
}

tasks.test {
    useJUnitPlatform()
    jvmArgs("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
}
