package io.skep.daemon.swarm;

import io.skep.agent.engine.EngineException;
import io.skep.agent.image.CleanupSwarm;
import io.skep.agent.image.ImageCleanup;
import io.skep.agent.image.ImageCleanupSettings;
import io.skep.api.control.NeededImagesRoute;
import io.skep.api.control.NeededImagesRoute.Needed;
import io.skep.api.control.NeededImagesRoute.Question;
import io.skep.audit.record.RequestLog;
import io.skep.audit.record.RequestRecord;
import io.skep.daemon.settings.DaemonOptions;
import io.skep.entity.request.RequestServed;
import io.skep.model.IdSource;
import io.skep.model.Principal;
import io.skep.model.image.DiskUse;
import io.skep.model.image.LocalImage;
import io.skep.model.image.PulledImage;
import io.skep.model.spec.container.ImageName;
import io.skep.transport.ControlClient;
import io.skep.transport.ControlException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Connects a node's image cleanup to the swarm: asks which images are needed, logs removals. */
public final class ImageCleanupClient implements CleanupSwarm {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  private final SwarmHost host;
  private final RequestLog requestLog;
  private final InstantSource clock;
  private final IdSource ids = new IdSource(new SecureRandom());

  /** The last manager queried, which is the leader if it responded; it is tried first. */
  private volatile @Nullable InetSocketAddress lastManager;

  ImageCleanupClient(SwarmHost host, RequestLog requestLog, InstantSource clock) {
    this.host = host;
    this.requestLog = requestLog;
    this.clock = clock;
  }

  public static Optional<ImageCleanup> start(
      DaemonOptions options, SwarmHost host, RequestLog requestLog, InstantSource clock) {
    ImageCleanupSettings settings = ImageCleanupSettings.of(options.settings().all());
    return options
        .taskEngine()
        .images()
        .filter(_ -> settings.enabled())
        .map(
            store ->
                new ImageCleanup(
                    settings,
                    host.images(),
                    store,
                    new ImageCleanupClient(host, requestLog, clock),
                    clock));
  }

  @Override
  public boolean isMember() {
    return host.runningNode().isPresent();
  }

  /** Returns the images that services need, at most {@code keep} distinct ones per service. */
  @Override
  public Set<String> neededImageIds(List<LocalImage> images, int keep)
      throws IOException, InterruptedException {
    Set<String> needed = new HashSet<>();
    for (List<LocalImage> batch :
        images.stream().gather(Gatherers.windowFixed(NeededImagesRoute.MAX_IMAGES)).toList()) {
      needed.addAll(queryLeader(new Question(batch, keep)).ids());
    }
    return needed;
  }

  private Needed queryLeader(Question query) throws IOException, InterruptedException {
    SwarmNode node =
        host.runningNode().orElseThrow(() -> new IOException("this node is in no swarm"));
    ControlClient client = node.context().client();
    List<String> managers =
        Stream.concat(
                node.manager().map(_ -> node.state().controlAddress()).stream(),
                node.state().managers().stream())
            .distinct()
            .sorted(Comparator.comparing(each -> !ControlClient.address(each).equals(lastManager)))
            .toList();
    try {
      return new LeaderRequests(client)
          .firstResponse(
              managers,
              to -> {
                lastManager = to;
                return client.post(to, NeededImagesRoute.PATH, query, Needed.class);
              },
              REQUEST_TIMEOUT);
    } catch (ControlException e) {
      throw new IOException(
          e.status() == NeededImagesRoute.NOT_YET_SUPPORTED
              ? "it waits for 'skep upgrade finish'"
              : e.getMessage(),
          e);
    }
  }

  @Override
  public void removeAndRecord(PulledImage image, DiskUse disk, Runnable removal) {
    String id = ids.next();
    Instant now = clock.instant();
    // Strip the digests, because users search by name.
    List<String> names = image.references().stream().map(ImageName::withoutDigest).toList();
    List<String> details =
        new ArrayList<>(
            List.of(
                "disk " + disk.percent() + "% full",
                "unused since " + image.used().truncatedTo(ChronoUnit.SECONDS)));
    image.references().stream()
        .filter(name -> !name.equals(names.getFirst()))
        .forEach(name -> details.add("image " + name));
    IntFunction<RequestRecord> auditRecord =
        status ->
            new RequestRecord(
                id,
                Principal.system("image-cleanup"),
                "DELETE /images/" + image.id(),
                new RequestServed(
                    "remove",
                    "image",
                    names.getFirst(),
                    image.id(),
                    "",
                    "",
                    "",
                    details,
                    "",
                    now,
                    status,
                    null),
                null,
                null);
    RequestLog.OpenRequest entry = requestLog.begin(auditRecord.apply(0)); // 0: outcome unknown
    try {
      removal.run();
      entry.end(Optional.of(auditRecord.apply(200)));
    } catch (EngineException e) {
      // A refused removal is not logged; after a temporary error the outcome is unknown.
      entry.end(e.isTemporary() ? Optional.of(auditRecord.apply(0)) : Optional.empty());
      throw e;
    }
  }
}
