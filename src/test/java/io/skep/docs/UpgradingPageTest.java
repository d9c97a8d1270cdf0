package io.skep.docs;

import io.skep.model.Feature;
import io.skep.model.Release;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual lists every feature that waits for a format. */
final class UpgradingPageTest {
  @Test
  void theTableHasEveryFeature() throws IOException {
    new GeneratedPage(Path.of("docs/upgrading.md"))
        .check(
            "Feature.java",
            "| Feature | Needs format | Until then |\n|---|---|---|\n"
                + Stream.of(Feature.values())
                    .map(UpgradingPageTest::row)
                    .collect(Collectors.joining("\n")));
  }

  private static String row(Feature feature) {
    return "| [%s](%s) | %d | %s. |"
        .formatted(
            markdown(feature.title()),
            page(feature),
            IntStream.rangeClosed(1, Release.CURRENT.format())
                .filter(feature::isIn)
                .min()
                .orElseThrow(),
            markdown(feature.untilThen()));
  }

  private static String markdown(String text) {
    String code =
        text.replaceAll("'?(skep [a-z]+|docker [a-z]+|io\\.skep\\S+|--[a-z-]+)'?", "`$1`");
    return Character.toUpperCase(code.charAt(0)) + code.substring(1);
  }

  private static String page(Feature feature) {
    return switch (feature) {
      case ARCHIVE -> "retention.md";
      case SUBSCRIPTIONS -> "events.md";
      case PLAIN_CONTAINERS, NETWORK_OPTIONS, REPAIR_RECORDS, CONTAINER_NAMES -> "networking.md";
      case RETENTION -> "retention.md";
      case ACCESS_CONTROL, CLIENT_CA_ROTATION -> "access.md";
      case EXEC_RECORDS -> "exec.md";
      case APPROVAL_ENDS -> "approvals.md";
      case REQUEST_RECORDS -> "recorded.md";
      case DEPLOYMENTS, INVENTORY, TAKE_OVERS, ANONYMOUS_VOLUMES, RESTING_SERVICES -> "deploy.md";
      case IMAGE_SENDING -> "deploy.md#images-without-a-registry";
      case ONE_OFF_TASKS -> "run.md";
      case CANARIES -> "canaries.md";
      case DEVICES -> "devices.md#rights";
      case PUBLISH_ADDRESSES -> "published-ports.md#publish-on-some-addresses-only";
      case CLUSTER_VOLUMES -> "cluster-volumes.md";
      case SECRET_DRIVERS -> "secret-drivers.md";
      case AUTOMATIC_UPDATES, LIMITED_REBALANCE -> "automation.md";
      case SCHEDULE_DAYS -> "schedules.md";
      case IMAGE_CLEANUP -> "image-cleanup.md";
      case LAST_OUTPUT -> "last-output.md";
      case PULLS_AHEAD -> "updates.md#images-are-pulled-ahead";
      case CONTAINER_OPTIONS -> "compose-files.md#container-options";
      case COMPOSE_CHECKS -> "compose-files.md#health-checks";
      case USAGE -> "usage.md";
      case HOST_MTU -> "networking.md#mtu";
      case TASK_WAYS -> "networking.md#troubleshooting";
      case HOST_CHECKS -> "firewalls.md";
      case NODE_CONDITIONS -> "node-failures.md#when-a-node-is-sick";
      case TASK_PROBES -> "node-failures.md";
      case MIGRATION -> "migrating.md";
      case DATA_HOSTS, START_AFTER -> "volumes.md#data-that-are-there-already";
      case DATA_MOVES -> "volumes.md#move-data-to-another-node";
    };
  }
}
