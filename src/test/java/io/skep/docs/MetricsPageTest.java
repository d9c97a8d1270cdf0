package io.skep.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.skep.api.NoSwarm;
import io.skep.api.health.Metrics;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The reference of metrics matches what the daemon registers and what the monitoring uses. */
final class MetricsPageTest {
  private static final Path PAGE = Path.of("docs/reference/metrics.md");

  private static final Pattern ROW =
      Pattern.compile("(?m)^\\| `(\\w+)` \\| (\\w+) \\| ([^|]+) \\| [^|]+ \\|$");

  /** A metric, with its labels as the page writes them. */
  private record Metric(String name, String type, String labels) {
    boolean isOwn() {
      return name.startsWith("skep_");
    }
  }

  private final List<Metric> listed =
      ROW.matcher(Sources.read(PAGE))
          .results()
          .map(row -> new Metric(row.group(1), row.group(2), row.group(3)))
          .toList();

  @Test
  void thePageListsTheRegisteredMetrics() {
    List<Metric> registered = registered();
    assertThat(listed.stream().filter(Metric::isOwn))
        .as("the rows of %s", PAGE)
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(registered.stream().filter(Metric::isOwn).toList());
    assertThat(listed).as("the rows of %s", PAGE).isSubsetOf(registered);
  }

  @Test
  void alertsAndDashboardUseOnlyListedMetrics() {
    String series = "\\b((?:skep|jvm|process)_\\w+?)(?:_bucket|_count|_sum)?\\b";
    assertThat(Sources.find(series, Sources.files("deploy/monitoring")))
        .as("the metrics in deploy/monitoring")
        .isNotEmpty()
        .isSubsetOf(listed.stream().map(Metric::name).toList());
  }

  /** Asks the registry, because the text of a scrape omits metrics that have no samples. */
  private static List<Metric> registered() {
    return new Metrics(new NoSwarm()).scrape().stream().map(MetricsPageTest::metric).toList();
  }

  private static Metric metric(MetricSnapshot snapshot) {
    String type =
        snapshot.getClass().getSimpleName().replace("Snapshot", "").toLowerCase(Locale.ROOT);
    String name = snapshot.getMetadata().getPrometheusName();
    if (type.equals("counter") && !name.endsWith("_total")) {
      name += "_total";
    }
    return new Metric(name, type, labels(name));
  }

  /** Reads the builder's source, because a metric without samples does not show its labels. */
  private static String labels(String name) {
    String builder =
        "\\.name\\(\"" + name + "\"\\)\\s+\\.help\\([^\\n]*\\s+\\.labelNames\\((.*)\\)";
    return Sources.find(builder, Sources.files("src/main/java/io/skep/api/health")).stream()
        .map(names -> names.replace('"', '`'))
        .findFirst()
        .orElse("none");
  }
}
