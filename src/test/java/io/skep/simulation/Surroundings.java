package io.skep.simulation;

import io.skep.automation.DigestRequest;
import io.skep.automation.DigestResponse;
import io.skep.automation.Load;
import io.skep.automation.LoadRequest;
import io.skep.model.ServiceId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** What automation observes outside the swarm: the load of services, and a registry. */
final class Surroundings {
  /** The CPU target of all autoscaled services, in percent. */
  static final int TARGET = 50;

  private final Chance chance;
  private final Map<ServiceId, Double> demand = new HashMap<>();
  private final Map<String, String> digests = new HashMap<>();

  /** The probability that a question has no answer. */
  double failure;

  Surroundings(Chance chance) {
    this.chance = chance;
    Images.TRACKED.forEach(tag -> digests.put(tag, Images.GOOD_DIGESTS.getFirst()));
  }

  /** Sets how many tasks the load of a service is right for. */
  void load(ServiceId id, double tasks) {
    demand.put(id, tasks);
  }

  double load(ServiceId id) {
    return demand.getOrDefault(id, 1.0);
  }

  void push(String tag, String digest) {
    digests.put(tag, digest);
  }

  /** Returns the image as a client pins it; one of another registry stays as it is. */
  String resolve(String tag) {
    return digests.containsKey(tag) ? tag + "@" + digests.get(tag) : tag;
  }

  Optional<Load> measure(LoadRequest question) {
    double total = load(question.id()) * TARGET;
    return chance.in(failure)
        ? Optional.empty()
        : Optional.of(new Load(total / Math.max(1, question.running()), 0, total));
  }

  Optional<DigestResponse> lookUp(DigestRequest question) {
    if (chance.in(failure)) {
      return chance.any(
          Optional.empty(),
          Optional.of(new DigestResponse.Throttled("too many requests", chance.millis(5000))),
          Optional.of(new DigestResponse.NeedsEngine("no digest in the header")));
    }
    String digest = digests.get(question.image());
    return Optional.of(
        digest == null ? new DigestResponse.Failed("not found") : new DigestResponse.Found(digest));
  }
}
