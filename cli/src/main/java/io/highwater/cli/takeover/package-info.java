/** Whether Highwater can replace the nodes of a running Kafka cluster. {@code ClusterSurvey} asks the cluster, and {@code TakeoverRules} decides. Runs on the main thread of {@code highwater doctor}. */
@NullMarked
package io.highwater.cli.takeover;

import org.jspecify.annotations.NullMarked;
