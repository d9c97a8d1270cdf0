package io.skep.multijvm.stacks;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** What happens to stacks and Compose projects, in this order. */
enum Step {
  DEPLOY,
  /** The same files are deployed again, with no change. */
  REPEAT,
  /** The same files are deployed with another value of {@code RELEASE}. */
  UPDATE,
  /** The manager's daemon restarts. In Docker Swarm, that is its engine. */
  DAEMON,
  /** The engine of the troubled worker, or of the only host, restarts. */
  ENGINE,
  /** The troubled worker has no network for seven seconds. */
  OUTAGE,
  /** The troubled worker is drained. */
  DRAIN,
  /** The troubled worker becomes active again. */
  RETURN,
  /** The projects are removed without their named volumes, and deployed again. */
  RECREATE,
  /** On both sides, Compose starts the projects on a new host that has no Skep. */
  FRESH,
  /** Skep is started, and takes the running projects over. Compose replaces its containers. */
  TAKEOVER,
  /** The files are deployed with yet another value of {@code RELEASE}. */
  UPGRADE;

  static final List<Step> OF_STACKS =
      List.of(DEPLOY, UPDATE, DAEMON, ENGINE, OUTAGE, DRAIN, RETURN);

  static final List<Step> OF_PROJECTS =
      List.of(DEPLOY, REPEAT, UPDATE, ENGINE, RECREATE, FRESH, TAKEOVER, UPGRADE);

  /** Returns the steps asked for and those that they build on, in order; for none, all. */
  static List<Step> chosen(Side peer, List<Step> asked) {
    List<Step> all = peer == Side.COMPOSE ? OF_PROJECTS : OF_STACKS;
    if (!all.containsAll(asked)) {
      throw new IllegalArgumentException("--steps: " + asked + " (expected: some of " + all + ")");
    }
    Set<Step> steps = EnumSet.copyOf(asked.isEmpty() ? all : asked);
    if (steps.contains(TAKEOVER)) {
      steps.add(FRESH);
    }
    if (steps.iterator().next() != FRESH) {
      steps.add(DEPLOY);
    }
    return List.copyOf(steps);
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
