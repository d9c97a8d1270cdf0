package io.skep.docs;

import io.skep.model.Default;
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
    new GeneratedPage(Path.of("docs/reference/upgrades.md"))
        .check(
            "Feature.java",
            "| Feature | Needs format | Until then |\n|---|---|---|\n"
                + Stream.of(Feature.values())
                    .map(UpgradingPageTest::row)
                    .collect(Collectors.joining("\n")));
  }

  @Test
  void theTableHasEveryDefault() throws IOException {
    new GeneratedPage(Path.of("docs/reference/upgrades.md"))
        .check(
            "Default.java",
            "| Subject | Changed in | Before | Since |\n|---|---|---|---|\n"
                + Stream.of(Default.values())
                    .map(
                        each ->
                            "| %s | %s | %s | %s |"
                                .formatted(
                                    markdown(each.subject()),
                                    each.since().version(),
                                    markdown(each.behaviourIn(0)),
                                    markdown(each.behaviourIn(Release.CURRENT.format()))))
                    .collect(Collectors.joining("\n")));
  }

  private static String row(Feature feature) {
    return "| [%s](%s) | %d | %s. |"
        .formatted(
            markdown(feature.title()),
            page(feature),
            IntStream.rangeClosed(1, Release.CURRENT.format())
                .filter(feature::existsInFormat)
                .min()
                .orElseThrow(),
            markdown(feature.behaviorWithout()));
  }

  private static String markdown(String text) {
    String code =
        text.replaceAll(
            "'?(skep [a-z]+|docker volume prune|docker [a-z]+|io\\.skep\\S+|--[a-z-]+)'?", "`$1`");
    return Character.toUpperCase(code.charAt(0)) + code.substring(1);
  }

  private static String page(Feature feature) {
    return switch (feature) {
      case VOLUME_RECORDS, DEFAULT_DATA_POLICY -> "../volumes.md";
      case OVERLAP_OPTION -> "deployments.md#order";
      case BUILD_TAGS -> "compose-files.md#builds";
      case MAINTENANCE -> "../nodes.md#reboot-the-hosts";
      case HTTPS_KEY -> "../networking.md#serve-a-site-over-https";
      case VOLUME_BACKUPS -> "../backup.md#restore-a-volume";
      case DEFAULT_ENCRYPTION -> "../networking.md#connect-services";
      case ADOPTED_DEFAULTS -> "#defaults";
      case HOST_LOAD -> "../dashboard.md";
      case ARCHIVE -> "../history.md#limit-the-size-of-the-history";
      case SUBSCRIPTIONS -> "../monitoring.md#send-events-to-a-webhook";
      case PLAIN_CONTAINERS, NETWORK_OPTIONS, NETWORK_REPAIR_RECORDS, CONTAINER_NAMES ->
          "../networking.md";
      case RETENTION -> "../history.md#limit-the-size-of-the-history";
      case ACCESS_CONTROL, CLIENT_CA_ROTATION -> "../access.md";
      case EXEC_RECORDS -> "jobs.md";
      case ENDING_APPROVALS -> "../access.md#require-a-second-persons-approval";
      case REQUEST_RECORDS -> "history.md#what-is-recorded";
      case DEPLOYMENTS, INVENTORY, TAKE_OVERS, ANONYMOUS_VOLUMES, ENDED_SERVICES -> "../deploy.md";
      case IMAGE_SENDING -> "deployments.md#images-without-a-registry";
      case ONE_OFF_TASKS -> "../jobs.md#run-a-one-off-command";
      case CANARIES -> "../deploy.md#try-a-release-on-canaries";
      case DEVICES -> "jobs.md#devices";
      case PUBLISH_ADDRESSES -> "../networking.md#publish-on-some-addresses-only";
      case CLUSTER_VOLUMES -> "../drivers.md";
      case SECRET_DRIVERS -> "../drivers.md#get-secrets-from-a-vault";
      case AUTOMATIC_UPDATES, LIMITED_REBALANCE -> "../jobs.md";
      case SCHEDULE_DAYS -> "../jobs.md#run-a-job-on-a-schedule";
      case IMAGE_CLEANUP -> "../nodes.md#clean-up-old-images";
      case LAST_OUTPUT -> "health.md#last-output";
      case PULLS_AHEAD -> "deployments.md#images-are-pulled-ahead";
      case CONTAINER_OPTIONS, MEMORY_RESERVATION -> "compose-files.md#container-options";
      case COMPOSE_RULES -> "compose-files.md#stacks-from-skep-040";
      case COMPOSE_CHECKS -> "compose-files.md#health-checks";
      case CONTAINER_REUSE -> "compose-files.md#restarts";
      case USAGE -> "health.md#usage-samples";
      case HOST_MTU -> "networks.md#mtu";
      case TASK_PATH_PROBES -> "networks.md#diagnostics";
      case HOST_CHECKS -> "../firewalls.md";
      case NODE_CONDITIONS -> "nodes.md#conditions";
      case TASK_PROBES -> "../nodes.md#handle-a-node-failure";
      case MIGRATION -> "../migrating.md";
      case DATA_HOSTS, START_AFTER -> "storage.md#labels-for-existing-data";
      case STOPPED_SERVICES -> "../deploy.md#stop-start-and-restart";
      case DATA_MOVES -> "../volumes.md#move-data-to-another-node";
    };
  }
}
