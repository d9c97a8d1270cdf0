package io.skep.automation;

import io.skep.entity.CommandResult;
import io.skep.entity.service.Service;
import io.skep.model.Decrypter;
import io.skep.model.Sealed;
import io.skep.model.ServiceId;
import io.skep.model.image.PinnedImage;
import io.skep.model.spec.ImageTracking;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.fault.SpecFault;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Updates services when the image tag that they track gets a new digest. This class decides when a
 * service is due for a check, {@link Lookups} when registries are queried, and {@link ImagePlan}
 * whether to update. Intervals are counted in ticks, so a jump of the clock does not affect them.
 */
public final class ImageTracker implements ControlLoop<DigestQuestion, DigestAnswer> {
  private static final String HELD_BACK = " was rolled back, and is not tried again";

  private final Decrypter secrets;
  private final Lookups lookups = new Lookups();
  private final Map<ServiceId, Watch> watches =
      new TreeMap<>(Comparator.comparing(ServiceId::value));

  /** The sum of all ticks: the monotonic clock on which all times in this class are measured. */
  private Duration time = Duration.ZERO;

  private Instant timeOfDay = Instant.EPOCH;

  private static final class Watch {
    final Troubles troubles;
    @Nullable ServiceSpec spec;
    @Nullable Sealed credentials;
    Duration interval = Duration.ZERO;

    /** Null if the service cannot be tracked. */
    Lookups.@Nullable Key key;

    /** Requests up to this sequence number are already handled, or predate the service's image. */
    long usedUp;

    /** When the request behind the last handled result was sent. */
    @Nullable Duration checkedAt;

    /** The result whose update command is in flight. */
    Lookups.@Nullable Result executing;

    Watch(Service service) {
      troubles = new Troubles(service.name());
    }
  }

  /**
   * Creates a tracker. It decrypts registry credentials before it compares them, because equal
   * credentials have different ciphertexts.
   */
  public ImageTracker(Decrypter secrets) {
    this.secrets = secrets;
  }

  @Override
  public String name() {
    return "image-tracker";
  }

  @Override
  public boolean concerns(ServiceSpec spec) {
    return ImageTracking.isAsked(spec);
  }

  @Override
  public List<Step<DigestQuestion>> tick(SwarmView view, Duration passed, Instant now) {
    time = time.plus(passed);
    timeOfDay = now;
    view.services()
        .forEach(
            (id, entry) -> {
              if (concerns(entry.value().spec())) {
                watches.computeIfAbsent(id, unseen -> new Watch(entry.value()));
              }
            });
    return advance(view);
  }

  @Override
  public List<Step<DigestQuestion>> observed(
      SwarmView view, DigestQuestion question, DigestAnswer answer) {
    List<Step<DigestQuestion>> steps = new ArrayList<>(lookups.answer(question, answer, time));
    steps.addAll(advance(view));
    return steps;
  }

  @Override
  public List<Step<DigestQuestion>> failed(SwarmView view, DigestQuestion question, String reason) {
    return observed(view, question, new DigestAnswer.Failed(reason));
  }

  private List<Step<DigestQuestion>> advance(SwarmView view) {
    List<Step<DigestQuestion>> steps = new ArrayList<>();
    Set<Lookups.Key> used = new HashSet<>();
    Map<Lookups.Key, Duration> wanted = new LinkedHashMap<>();
    for (var all = watches.entrySet().iterator(); all.hasNext(); ) {
      var each = all.next();
      Watch watch = each.getValue();
      Service service = view.service(each.getKey()).map(entry -> entry.value()).orElse(null);
      if (service == null || !concerns(service.spec())) {
        all.remove();
        continue;
      }
      steps.addAll(follow(watch, service));
      Lookups.Key key = watch.key;
      if (key != null) {
        used.add(key);
        steps.addAll(watch.troubles.followPause(service));
        if (isDue(watch) && service.hasSettled() && !service.isStopped()) {
          lookups
              .result(key)
              .filter(result -> isNews(watch, result))
              .ifPresentOrElse(
                  result -> steps.addAll(use(view, each.getKey(), watch, service, result)),
                  () -> wanted.merge(key, watch.interval, Durations::min));
        }
      }
    }
    steps.addAll(lookups.tidy(used, time));
    steps.addAll(lookups.ask(wanted, time));
    return steps;
  }

  /** Refreshes the state of a service if its spec or credentials have changed. */
  private List<Step<DigestQuestion>> follow(Watch watch, Service service) {
    ServiceSpec spec = service.spec();
    Sealed credentials = service.registryAuth();
    if (spec.equals(watch.spec) && Objects.equals(credentials, watch.credentials)) {
      return List.of();
    }
    if (watch.spec == null || !watch.spec.image().equals(spec.image())) {
      watch.usedUp = lookups.asked();
      watch.troubles.clearIfItEndsWith(HELD_BACK);
    }
    Lookups.Key before = watch.key;
    watch.spec = spec;
    watch.credentials = credentials;
    watch.key = null;
    Optional<String> fault = ImageTracking.fault(spec).map(SpecFault::message);
    Optional<String> tag = ImagePlan.tag(spec);
    if (fault.isPresent() || tag.isEmpty()) {
      String why =
          PinnedImage.of(spec.image()).isPresent()
              ? " is pinned by its ID, and has no registry to follow"
              : " has a digest but no tag to follow";
      return watch.troubles.raise(fault.orElse("image " + spec.image() + why));
    }
    try {
      watch.key = new Lookups.Key(tag.get(), credentials == null ? "" : secrets.open(credentials));
    } catch (IllegalStateException otherKey) {
      return watch.troubles.raise("its credentials cannot be read: " + otherKey.getMessage());
    }
    watch.interval =
        Durations.max(ImageTracking.interval(spec).orElseThrow(), Lookups.leastInterval(tag.get()));
    if (!watch.key.equals(before)) {
      watch.checkedAt = null;
      watch.usedUp = lookups.asked();
    }
    return List.of();
  }

  private boolean isDue(Watch watch) {
    return watch.executing == null
        && (watch.checkedAt == null || time.compareTo(watch.checkedAt.plus(watch.interval)) >= 0);
  }

  /** Whether a result is unhandled and recent. Allows for a request that took the full timeout. */
  private boolean isNews(Watch watch, Lookups.Result result) {
    Duration life = Durations.max(watch.interval, PATIENCE.multipliedBy(2));
    return result.number() > watch.usedUp && time.compareTo(result.askedAt().plus(life)) < 0;
  }

  private List<Step<DigestQuestion>> use(
      SwarmView view, ServiceId id, Watch watch, Service service, Lookups.Result result) {
    String digest = result.digest();
    Optional<Step.Change<DigestQuestion>> change =
        digest == null ? Optional.empty() : ImagePlan.of(view, id, service, digest);
    if (change.isEmpty()) {
      return conclude(
          watch,
          result,
          Optional.ofNullable(digest)
              .filter(found -> ImagePlan.holdsBack(service, found))
              .map(found -> "its digest " + found + HELD_BACK));
    }
    if (ImagePlan.interrupts(view, id, service, timeOfDay)) {
      return List.of();
    }
    watch.executing = result;
    return List.of(change.get());
  }

  @Override
  public List<Step<DigestQuestion>> executed(
      SwarmView view, Step.Change<DigestQuestion> change, CommandResult outcome) {
    Watch watch = watches.get(change.id());
    Lookups.Result result = watch == null ? null : watch.executing;
    if (watch == null || result == null) {
      return List.of();
    }
    watch.executing = null;
    Optional<String> refusal = Troubles.of(outcome);
    // After a concurrent change the service is still due, so the next tick tries again.
    return refusal.isPresent() || outcome instanceof CommandResult.Done
        ? conclude(watch, result, refusal)
        : List.of();
  }

  private static List<Step<DigestQuestion>> conclude(
      Watch watch, Lookups.Result result, Optional<String> refusal) {
    if (!result.key().equals(watch.key)) {
      return List.of();
    }
    watch.usedUp = Math.max(watch.usedUp, result.number());
    // Without a digest the service stays due, and the lookup's backoff limits the retries.
    watch.checkedAt = result.digest() == null ? null : result.askedAt();
    Optional<String> trouble = refusal.or(() -> Optional.ofNullable(result.trouble()));
    if (trouble.isEmpty()) {
      watch.troubles.clear();
      return List.of();
    }
    return watch.troubles.raise("image " + result.key().image() + ": " + trouble.get());
  }

  @Override
  public boolean isIdle() {
    return watches.isEmpty();
  }

  @Override
  public List<Trouble> troubles() {
    return watches.values().stream().flatMap(watch -> watch.troubles.present().stream()).toList();
  }
}
