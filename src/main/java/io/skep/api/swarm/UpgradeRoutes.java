package io.skep.api.swarm;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.SwarmHistory;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.api.resource.ErrorResponses;
import io.skep.command.admission.StorageFormatRules;
import io.skep.entity.cluster.ClusterCommand;
import io.skep.model.Default;
import io.skep.model.Feature;
import io.skep.model.Release;
import io.skep.model.display.PlainText;
import io.skep.state.DowngradeCheck;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.UpgradeStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * {@code /skep/v1/upgrade}: shows the versions of all nodes, finishes an upgrade (after which no
 * node can be downgraded), and switches the swarm to the default settings of a release. The number
 * of a release's event format also identifies its defaults.
 */
public final class UpgradeRoutes {
  private final ManagerGate gate;

  /** The progress of the log scan for events that prevent a downgrade, so each is read once. */
  private record ScanCache(SwarmHistory history, DowngradeCheck check) {}

  private volatile @Nullable ScanCache scanCache;

  /**
   * The upgrade status response.
   *
   * @param oldestVersion the oldest release that can read the swarm's events
   * @param closedBy the first event that rules out a downgrade to Skep 0.1.0; null if none
   * @param suspended the features that are paused until the upgrade is finished
   * @param defaults the release whose defaults the swarm uses
   * @param newerDefaults what would change with the defaults of this release
   */
  private record Status(
      @JsonUnwrapped UpgradeStatus upgrade,
      String oldestVersion,
      @JsonInclude(JsonInclude.Include.NON_NULL) DowngradeCheck.@Nullable Obstacle closedBy,
      List<String> suspended,
      String defaults,
      List<Change> newerDefaults) {}

  /** A default that changes: its behaviour {@code now}, and {@code then} after the switch. */
  private record Change(String subject, String now, String then) {
    static List<Change> between(int fromFormat, int toFormat) {
      return Default.changedBetween(fromFormat, toFormat).stream()
          .map(
              each ->
                  new Change(
                      each.subject(), each.behaviourIn(fromFormat), each.behaviourIn(toFormat)))
          .toList();
    }
  }

  /** The response to a switch of defaults from one release to another. */
  private record Adoption(String from, String to, List<Change> changes) {}

  public UpgradeRoutes(ManagerGate gate) {
    this.gate = gate;
  }

  public void addTo(Router.Builder routes) {
    routes
        .get("/skep/v1/upgrade", gate.onThisNode(this::status))
        .post("/skep/v1/upgrade/finish", gate.onThisNode(this::finish))
        .post(
            "/skep/v1/upgrade/defaults",
            request ->
                (request.isDryRun()
                        ? gate.onThisNode(this::adoptDefaults)
                        : gate.onLeader(this::adoptDefaults))
                    .handle(request));
  }

  private CompletionStage<ApiResponse> status(ApiRequest request) {
    ActiveSwarm swarm = gate.activeSwarm();
    return CompletableFuture.supplyAsync(
        () -> ApiResponse.json(200, statusOf(swarm, request)), Thread::startVirtualThread);
  }

  private Status statusOf(ActiveSwarm swarm, ApiRequest request) {
    SwarmView view = swarm.view().current();
    DowngradeCheck downgrade =
        // RETENTION came with format 2; only format 1 needs the scan.
        view.supports(Feature.RETENTION)
            ? DowngradeCheck.INITIAL
            : scanForDowngrade(swarm.history(), view.index(), request);
    return new Status(
        UpgradeStatus.of(view),
        downgrade.oldestRelease(view.storageFormat()).version(),
        downgrade.blockedBy().orElse(null),
        StorageFormatRules.inactiveFeatureNotices(view),
        Release.oldestWithFormat(view.defaultsVersion()).version(),
        Change.between(view.defaultsVersion(), Release.CURRENT.format()));
  }

  private CompletionStage<ApiResponse> adoptDefaults(ApiRequest request) {
    String releaseName = request.query().text("release");
    Release target =
        releaseName.isEmpty()
            ? Release.CURRENT
            : Release.named(releaseName)
                .orElseThrow(
                    () ->
                        new ApiException(
                            400,
                            "release: %s (expected: one from %s to %s)"
                                .formatted(
                                    PlainText.quoted(releaseName),
                                    Release.V0_1.version(),
                                    Release.CURRENT.version())));
    ActiveSwarm swarm = gate.activeSwarm();
    int currentDefaults = swarm.view().current().defaultsVersion();
    ApiResponse response =
        ApiResponse.json(
            200,
            new Adoption(
                Release.oldestWithFormat(currentDefaults).version(),
                target.version(),
                Change.between(currentDefaults, target.format())));
    return request.isDryRun() || currentDefaults == target.format()
        ? CompletableFuture.completedStage(response)
        : swarm
            .commands()
            .cluster(
                new ClusterCommand.AdoptDefaults(target.format()),
                ErrorResponses.commandMeta(request))
            .thenAccept(ErrorResponses::requireDone)
            .thenApply(_ -> response);
  }

  private DowngradeCheck scanForDowngrade(
      SwarmHistory history, long lastIndex, ApiRequest request) {
    ScanCache cached = scanCache;
    DowngradeCheck downgrade =
        cached != null && cached.history().equals(history)
            ? cached.check()
            : DowngradeCheck.INITIAL;
    while (downgrade.blockedBy().isEmpty() && downgrade.checkedIndex() < lastIndex) {
      request.requireConnected();
      List<LoggedEvent> page =
          history.eventsAfter(downgrade.checkedIndex(), SwarmHistory.PAGE_SIZE);
      if (page.isEmpty()) {
        break;
      }
      downgrade = downgrade.after(page);
      scanCache = new ScanCache(history, downgrade);
    }
    return downgrade;
  }

  /** Checks locally before forwarding, because the leader's release may lack this route. */
  private CompletionStage<ApiResponse> finish(ApiRequest request) {
    List<String> outdatedNodes =
        UpgradeStatus.of(gate.activeSwarm().view().current()).outdatedNodes();
    if (!outdatedNodes.isEmpty()) {
      throw new ApiException(
          409,
          "not upgraded yet: %s (expected: Skep %s on all nodes; remove those that are gone)"
              .formatted(String.join(", ", outdatedNodes), Release.CURRENT.version()));
    }
    return gate.onLeader(this::finishOnLeader).handle(request);
  }

  private CompletionStage<ApiResponse> finishOnLeader(ApiRequest request) {
    return gate.activeSwarm()
        .commands()
        .cluster(
            new ClusterCommand.FinishUpgrade(Release.CURRENT.format()),
            ErrorResponses.commandMeta(request))
        .thenAccept(ErrorResponses::requireDone)
        .thenCompose(done -> status(request));
  }
}
