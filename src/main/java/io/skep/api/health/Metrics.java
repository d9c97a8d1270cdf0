package io.skep.api.health;

import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.instrumentation.jvm.JvmMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.skep.api.health.MetricsSource.ManagerValues;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.http.Router;
import io.skep.diagnosis.verdict.VolumeProblems;
import io.skep.diagnosis.verdict.VolumeState;
import io.skep.entity.node.NodeState;
import io.skep.model.Failures;
import io.skep.model.json.ApiString;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.Reachability;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The Prometheus metrics of this Skep daemon. Only managers export metrics of the swarm, each from
 * its own view (copy of the swarm's state), so their values may differ, as in a network partition.
 */
public final class Metrics {
  private static final double[] LATENCY_BUCKETS = {
    0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10
  };

  private static final Set<String> NODE_STATES = ApiString.all(NodeState.values());

  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final MetricsSource source;
  private final TaskMetrics taskMetrics;
  private final Histogram requests =
      Histogram.builder()
          .name("skep_request_duration_seconds")
          .help("Time until the API began to respond, without requests forwarded to the engine")
          .labelNames("method", "code")
          .withoutExemplars()
          .classicOnly()
          .classicUpperBounds(LATENCY_BUCKETS)
          .register(registry);
  private final Histogram writes =
      Histogram.builder()
          .name("skep_journal_write_duration_seconds")
          .help("Time until an event written by this manager was committed")
          .withoutExemplars()
          .classicOnly()
          .classicUpperBounds(LATENCY_BUCKETS)
          .register(registry);

  public Metrics(MetricsSource source) {
    this.source = source;
    this.taskMetrics = new TaskMetrics(registry, source);
    gauge("skep_journal_last_index", "Index of the last committed event", ManagerValues::lastIndex);
    gauge("skep_view_index", "Index of the last event in the view", it -> it.view().index());
    gauge(
        "skep_history_horizon_index",
        "Index of the event from which on the history is complete; 0 if all of it is",
        it -> it.view().horizon().index());
    gauge(
        "skep_history_removed_events",
        "Events of removed objects that have lost their content",
        it -> it.view().horizon().events());
    gauge(
        "skep_history_archived_index",
        "Index of the last event that is in the archive; 0 if none is",
        it -> it.view().horizon().archived());
    registerLogGrowth();
    gauge("skep_services", "Services in the swarm", it -> it.view().services().size());
    gauge(
        "skep_leader",
        "1 if this manager leads the swarm, else 0",
        it -> it.isActiveLeader() ? 1 : 0);
    gauge(
        "skep_majority",
        "1 if a leader has a majority, as far as this manager knows; else 0, and"
            + " the swarm cannot be changed",
        it -> it.hasMajority() ? 1 : 0);
    registerReplayCheck();
    registerNodes();
    registerConditions();
    registerTasks();
    registerVolumes();
    registerManagers();
    registerClockSkew();
    registerCertificates();
    GaugeWithCallback.builder()
        .name("skep_backup_last_success_timestamp_seconds")
        .help(
            "When the last backup through this node was saved and read back, in seconds since 1970")
        .callback(
            sample ->
                source.lastBackup().ifPresent(time -> sample.call((double) time.getEpochSecond())))
        .register(registry);
    CounterWithCallback.builder()
        .name("skep_network_repairs_total")
        .help("Network settings of this host that others had changed and this daemon corrected")
        .callback(sample -> sample.call((double) source.networkRepairs()))
        .register(registry);
  }

  private void gauge(String name, String help, ToDoubleFunction<ManagerValues> value) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .callback(
            sample -> source.managerValues().ifPresent(it -> sample.call(value.applyAsDouble(it))))
        .register(registry);
  }

  private void registerLogGrowth() {
    gauge(
        "skep_log_size_bytes",
        "Size of the events on this manager's disk; 0 if they are in Cassandra",
        it -> it.diskForecast().logBytes().orElse(0));
    gauge(
        "skep_log_growth_bytes_per_second",
        "How fast the log has grown in the last hour",
        it -> it.diskForecast().growth().bytesPerSecond());
    gauge(
        "skep_log_disk_full_seconds",
        "Time until the log has filled this manager's disk at that rate; +Inf if it never will",
        it ->
            it.diskForecast()
                .timeUntilFull()
                .map(left -> (double) left.toSeconds())
                .orElse(Double.POSITIVE_INFINITY));
    GaugeWithCallback.builder()
        .name("skep_log_top_writer_ratio")
        .help("Share of that growth of the service that writes most, with its tasks")
        .labelNames("service")
        .callback(
            sample ->
                source
                    .managerValues()
                    .flatMap(it -> it.diskForecast().growth().topWriter())
                    .ifPresent(topWriter -> sample.call(topWriter.share(), topWriter.service())))
        .register(registry);
  }

  private void registerReplayCheck() {
    gauge(
        "skep_replay_difference",
        "1 if the log gave another state than this manager has, since its start; else 0",
        it -> it.replay().difference().isPresent() ? 1 : 0);
    counter(
        "skep_replay_events_total",
        "Events that were applied again to check this manager's state",
        it -> it.replay().replayedEvents());
    counter(
        "skep_replay_seconds_total",
        "Time that this check took",
        it -> it.replay().busyTime().toNanos() / 1e9);
  }

  private void counter(String name, String help, ToDoubleFunction<ManagerValues> value) {
    CounterWithCallback.builder()
        .name(name)
        .help(help)
        .callback(
            sample -> source.managerValues().ifPresent(it -> sample.call(value.applyAsDouble(it))))
        .register(registry);
  }

  private void registerNodes() {
    if (!source.countsNodesByState()) { // the single series of Skep 0.1.0
      gauge("skep_nodes", "Nodes in the swarm", it -> it.view().nodes().size());
      return;
    }
    GaugeWithCallback.builder()
        .name("skep_nodes")
        .help("Nodes in the swarm by state")
        .labelNames("state")
        .callback(
            sample ->
                source
                    .managerValues()
                    .ifPresent(
                        it ->
                            NODE_STATES.forEach(
                                state -> sample.call(countNodes(it, state), state))))
        .register(registry);
  }

  private static double countNodes(ManagerValues values, String state) {
    return values.view().nodes().values().stream()
        .filter(node -> node.value().status().state().equals(state))
        .count();
  }

  private void registerConditions() {
    GaugeWithCallback.builder()
        .name("skep_node_conditions")
        .help("Nodes that have a condition, by its type")
        .labelNames("type")
        .callback(
            sample -> source.managerValues().ifPresent(it -> sampleConditions(it.view(), sample)))
        .register(registry);
  }

  private static void sampleConditions(SwarmView view, GaugeWithCallback.Callback sample) {
    Map<NodeCondition.Type, Integer> counts = new EnumMap<>(NodeCondition.Type.class);
    view.nodes().values().stream()
        .flatMap(node -> node.value().conditions().stream())
        .flatMap(condition -> condition.knownType().stream())
        .forEach(type -> counts.merge(type, 1, Integer::sum));
    for (NodeCondition.Type type : NodeCondition.Type.values()) {
      sample.call(counts.getOrDefault(type, 0), type.toString());
    }
  }

  private void registerTasks() {
    GaugeWithCallback.builder()
        .name("skep_tasks")
        .help("Tasks in the swarm by observed state")
        .labelNames("state")
        .callback(sample -> source.managerValues().ifPresent(it -> sampleTasks(it, sample)))
        .register(registry);
  }

  private static void sampleTasks(ManagerValues values, GaugeWithCallback.Callback sample) {
    Map<TaskState, Integer> counts = new EnumMap<>(TaskState.class);
    values
        .view()
        .tasks()
        .values()
        .forEach(task -> counts.merge(task.value().state(), 1, Integer::sum));
    for (TaskState state : TaskState.values()) {
      sample.call(counts.getOrDefault(state, 0), state.toString());
    }
  }

  private void registerVolumes() {
    GaugeWithCallback.builder()
        .name("skep_volumes")
        .help("Cluster volumes by state")
        .labelNames("state")
        .callback(
            sample -> source.managerValues().ifPresent(it -> sampleVolumes(it.view(), sample)))
        .register(registry);
    gauge(
        "skep_volumes_with_problems",
        "Cluster volumes whose driver fails, that are held by a lost node, or that are suspended",
        it -> VolumeProblems.countWithProblems(it.view()));
  }

  private static void sampleVolumes(SwarmView view, GaugeWithCallback.Callback sample) {
    Map<VolumeState, Integer> counts = new EnumMap<>(VolumeState.class);
    view.shared()
        .volumes()
        .all()
        .values()
        .forEach(each -> counts.merge(VolumeState.of(each.value()), 1, Integer::sum));
    for (VolumeState state : VolumeState.values()) {
      sample.call(counts.getOrDefault(state, 0), state.toString());
    }
  }

  private void registerManagers() {
    GaugeWithCallback.builder()
        .name("skep_managers")
        .help("Managers by reachability; only the leader knows that of all managers")
        .labelNames("reachability")
        .callback(
            sample ->
                source
                    .managerValues()
                    .ifPresent(
                        it -> {
                          for (var each : Reachability.values()) {
                            long count =
                                it.managers().stream()
                                    .filter(one -> one.reachability() == each)
                                    .count();
                            sample.call((double) count, each.toString());
                          }
                        }))
        .register(registry);
  }

  private void registerClockSkew() {
    GaugeWithCallback.builder()
        .name("skep_clock_ahead_seconds")
        .help("How far a node's clock is ahead of the leader's; exported by the leader only")
        .labelNames("node")
        .callback(
            sample ->
                source
                    .managerValues()
                    .ifPresent(
                        it ->
                            it.clockSkew()
                                .forEach(
                                    (node, ahead) -> sample.call(ahead.toMillis() / 1000.0, node))))
        .register(registry);
  }

  private void registerCertificates() {
    GaugeWithCallback.builder()
        .name("skep_certificate_expiry_timestamp_seconds")
        .help("Expiry of this node's certificate and of the swarm's root, in seconds since 1970")
        .labelNames("certificate")
        .callback(
            sample ->
                source
                    .certificates()
                    .forEach((purpose, end) -> sample.call((double) end.getEpochSecond(), purpose)))
        .register(registry);
  }

  public void recordJournalWrite(long nanos) {
    writes.observe(seconds(nanos));
  }

  /** Records task scheduling and start times from events that this manager wrote as the leader. */
  public void recordTaskEvents(SwarmView view, List<LoggedEvent> events) {
    events.forEach(event -> taskMetrics.observe(view, event));
  }

  private static double seconds(long nanos) {
    return (double) nanos / TimeUnit.SECONDS.toNanos(1);
  }

  public Router withTiming(Router routes) {
    return Router.builder().include(routes, this::withTiming).build();
  }

  private Handler withTiming(String method, Handler handler) {
    return request -> {
      long startNanos = System.nanoTime();
      try {
        return handler
            .handle(request)
            .whenComplete(
                (response, failure) -> recordResponse(method, startNanos, response, failure));
      } catch (RuntimeException refused) {
        recordResponse(method, startNanos, null, refused);
        throw refused;
      }
    };
  }

  private void recordResponse(
      String method, long startNanos, @Nullable ApiResponse response, @Nullable Throwable failure) {
    int code = response == null ? code(failure) : response.status();
    requests
        .labelValues(method, Integer.toString(code))
        .observe(seconds(System.nanoTime() - startNanos));
  }

  private static int code(@Nullable Throwable failure) {
    Throwable cause = failure == null ? null : Failures.unwrap(failure);
    return cause instanceof ApiException refusal ? refusal.status() : 500;
  }

  /** Reads all metrics. JVM metrics are registered on first use, because they start JMX. */
  public MetricSnapshots scrape() {
    synchronized (registry) {
      JvmMetrics.builder().register(registry);
    }
    return registry.scrape();
  }

  public CompletionStage<ApiResponse> handleScrape(ApiRequest request) {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    PrometheusTextFormatWriter writer = PrometheusTextFormatWriter.create();
    try {
      writer.write(text, scrape());
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return CompletableFuture.completedFuture(
        new ApiResponse(
            200,
            Optional.of(writer.getContentType()),
            List.of(),
            new ApiResponse.InMemory(ByteString.fromArray(text.toByteArray()))));
  }
}
