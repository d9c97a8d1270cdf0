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
 * service is due for a check, {@link DigestLookups} when registries are queried, and {@link
 * ImagePlan} whether to update. Intervals are counted in ticks, so a jump of the clock does not
 * affect them.
 */
public final class ImageTracker implements ControlLoop<DigestRequest, DigestResponse> {
  private static final String ROLLED_BACK_SUFFIX = " was rolled back, and is not tried again";

  private final Decrypter decrypter;
  private final DigestLookups lookups = new DigestLookups();
  private final Map<ServiceId, ServiceState> states =
      new TreeMap<>(Comparator.comparing(ServiceId::value));

  /** The sum of all ticks: the monotonic clock on which all times in this class are measured. */
  private Duration time = Duration.ZERO;

  private Instant wallClock = Instant.EPOCH;

  private static final class ServiceState {
    final ProblemTracker problems;
    @Nullable ServiceSpec spec;
    @Nullable Sealed credentials;
    Duration interval = Duration.ZERO;

    /** Null if the service cannot be tracked. */
    DigestLookups.@Nullable Key key;

    /** Requests up to this sequence number are already handled, or predate the service's image. */
    long lastHandled;

    /** When the request behind the last handled result was sent. */
    @Nullable Duration checkedAt;

    /** The result whose update command is in flight. */
    DigestLookups.@Nullable Result pendingResult;

    ServiceState(Service service) {
      problems = new ProblemTracker(service.name());
    }
  }

  /** Registry credentials are decrypted for comparison, as equal ones differ in ciphertext. */
  public ImageTracker(Decrypter decrypter) {
    this.decrypter = decrypter;
  }

  @Override
  public String name() {
    return "image-tracker";
  }

  @Override
  public boolean appliesTo(ServiceSpec spec) {
    return ImageTracking.isRequested(spec);
  }

  @Override
  public List<LoopStep<DigestRequest>> tick(SwarmView view, Duration elapsed, Instant now) {
    time = time.plus(elapsed);
    wallClock = now;
    view.services()
        .forEach(
            (id, entry) -> {
              if (appliesTo(entry.value().spec())) {
                states.computeIfAbsent(id, unseen -> new ServiceState(entry.value()));
              }
            });
    return advance(view);
  }

  @Override
  public List<LoopStep<DigestRequest>> onResponse(
      SwarmView view, DigestRequest request, DigestResponse response) {
    List<LoopStep<DigestRequest>> steps =
        new ArrayList<>(lookups.onResponse(request, response, time));
    steps.addAll(advance(view));
    return steps;
  }

  @Override
  public List<LoopStep<DigestRequest>> onFailure(
      SwarmView view, DigestRequest request, String reason) {
    return onResponse(view, request, new DigestResponse.Failed(reason));
  }

  /** Applies a fresh digest to each due service that is not updating, or else requests a lookup. */
  private List<LoopStep<DigestRequest>> advance(SwarmView view) {
    List<LoopStep<DigestRequest>> steps = new ArrayList<>();
    Set<DigestLookups.Key> used = new HashSet<>();
    Map<DigestLookups.Key, Duration> dueIntervals = new LinkedHashMap<>();
    for (var all = states.entrySet().iterator(); all.hasNext(); ) {
      var each = all.next();
      ServiceState state = each.getValue();
      Service service = view.service(each.getKey()).map(entry -> entry.value()).orElse(null);
      if (service == null || !appliesTo(service.spec())) {
        all.remove();
        continue;
      }
      steps.addAll(applyChanges(state, service));
      DigestLookups.Key key = state.key;
      if (key != null) {
        used.add(key);
        steps.addAll(state.problems.reportPausedUpdate(service));
        if (isDue(state) && service.hasNoOpenUpdate() && !service.isStopped()) {
          lookups
              .result(key)
              .filter(result -> isFresh(state, result))
              .ifPresentOrElse(
                  result -> steps.addAll(handleResult(view, each.getKey(), state, service, result)),
                  () -> dueIntervals.merge(key, state.interval, Durations::min));
        }
      }
    }
    steps.addAll(lookups.expire(used, time));
    steps.addAll(lookups.startRequests(dueIntervals, time));
    return steps;
  }

  /** Refreshes the state of a service if its spec or encrypted credentials have changed. */
  private List<LoopStep<DigestRequest>> applyChanges(ServiceState state, Service service) {
    ServiceSpec spec = service.spec();
    Sealed credentials = service.registryAuth();
    if (spec.equals(state.spec) && Objects.equals(credentials, state.credentials)) {
      return List.of();
    }
    if (state.spec == null || !state.spec.image().equals(spec.image())) {
      state.lastHandled = lookups.lastRequestNumber();
      state.problems.clearIfItEndsWith(ROLLED_BACK_SUFFIX);
    }
    DigestLookups.Key before = state.key;
    state.spec = spec;
    state.credentials = credentials;
    state.key = null;
    Optional<String> fault = ImageTracking.validate(spec).map(SpecFault::message);
    Optional<String> tag = ImagePlan.tag(spec);
    if (fault.isPresent() || tag.isEmpty()) {
      String why =
          PinnedImage.of(spec.image()).isPresent()
              ? " is pinned by its ID, and has no registry to follow"
              : " has a digest but no tag to follow";
      return state.problems.raise(fault.orElse("image " + spec.image() + why));
    }
    try {
      state.key =
          new DigestLookups.Key(
              tag.get(), credentials == null ? "" : decrypter.decrypt(credentials));
    } catch (IllegalStateException otherKey) {
      return state.problems.raise("its credentials cannot be read: " + otherKey.getMessage());
    }
    state.interval =
        Durations.max(
            ImageTracking.interval(spec).orElseThrow(), DigestLookups.minInterval(tag.get()));
    if (!state.key.equals(before)) {
      state.checkedAt = null;
      state.lastHandled = lookups.lastRequestNumber();
    }
    return List.of();
  }

  private boolean isDue(ServiceState state) {
    return state.pendingResult == null
        && (state.checkedAt == null || time.compareTo(state.checkedAt.plus(state.interval)) >= 0);
  }

  /** Whether a result is unhandled and recent. Allows for a request that took the full timeout. */
  private boolean isFresh(ServiceState state, DigestLookups.Result result) {
    Duration maxAge = Durations.max(state.interval, REQUEST_TIMEOUT.multipliedBy(2));
    return result.number() > state.lastHandled
        && time.compareTo(result.requestedAt().plus(maxAge)) < 0;
  }

  private List<LoopStep<DigestRequest>> handleResult(
      SwarmView view,
      ServiceId id,
      ServiceState state,
      Service service,
      DigestLookups.Result result) {
    String digest = result.digest();
    Optional<LoopStep.ServiceChange<DigestRequest>> change =
        digest == null ? Optional.empty() : ImagePlan.of(view, id, service, digest);
    if (change.isEmpty()) {
      return finishCheck(
          state,
          result,
          Optional.ofNullable(digest)
              .filter(found -> ImagePlan.wasRolledBack(service, found))
              .map(found -> "its digest " + found + ROLLED_BACK_SUFFIX));
    }
    if (ImagePlan.wouldInterruptJob(view, id, service, wallClock)) {
      return List.of();
    }
    state.pendingResult = result;
    return List.of(change.get());
  }

  @Override
  public List<LoopStep<DigestRequest>> onExecuted(
      SwarmView view, LoopStep.ServiceChange<DigestRequest> change, CommandResult outcome) {
    ServiceState state = states.get(change.id());
    DigestLookups.Result result = state == null ? null : state.pendingResult;
    if (state == null || result == null) {
      return List.of();
    }
    state.pendingResult = null;
    Optional<String> refusal = ProblemTracker.refusalOf(outcome);
    // A command that lost to a concurrent change is no refusal: the next tick tries again.
    return refusal.isPresent() || outcome instanceof CommandResult.Done
        ? finishCheck(state, result, refusal)
        : List.of();
  }

  private static List<LoopStep<DigestRequest>> finishCheck(
      ServiceState state, DigestLookups.Result result, Optional<String> refusal) {
    if (!result.key().equals(state.key)) {
      return List.of();
    }
    state.lastHandled = Math.max(state.lastHandled, result.number());
    // Without a digest the service stays due, and the lookup's backoff limits the retries.
    state.checkedAt = result.digest() == null ? null : result.requestedAt();
    Optional<String> problem = refusal.or(() -> Optional.ofNullable(result.problem()));
    if (problem.isEmpty()) {
      state.problems.clear();
      return List.of();
    }
    return state.problems.raise("image " + result.key().image() + ": " + problem.get());
  }

  @Override
  public boolean isIdle() {
    return states.isEmpty();
  }

  @Override
  public List<AutomationProblem> problems() {
    return states.values().stream().flatMap(state -> state.problems.current().stream()).toList();
  }
}
