package io.skep.tiers;

import java.util.List;

/** The smallest piece of the tests that goes into a share. */
sealed interface Unit {

  /** Returns its name in listings, in {@code .ci/times} and in the ledger. */
  String name();

  Tier tier();

  Load load();

  /** Whether it has this JUnit tag. */
  default boolean hasTag(String tag) {
    return false;
  }

  /** Returns the time that is assumed until it has been measured. */
  int defaultSeconds();

  /** The whole fast tier. */
  record Fast() implements Unit {
    @Override
    public String name() {
      return "fast";
    }

    @Override
    public Tier tier() {
      return Tier.FAST;
    }

    @Override
    public Load load() {
      return Load.HOST;
    }

    @Override
    public int defaultSeconds() {
      return 600;
    }
  }

  /** What {@code .ci/step} runs: an upgrade, or a trial of the packages. */
  record Step(String step) implements Unit {
    @Override
    public String name() {
      return "step:" + step;
    }

    @Override
    public Tier tier() {
      return Tier.EXHAUSTIVE;
    }

    /** The upkeep is timed, and Traefik's health check times out on a starved emulated host. */
    @Override
    public Load load() {
      return step.matches("upkeep|tutorial-emulated") ? Load.ALONE : Load.SWARM;
    }

    @Override
    public int defaultSeconds() {
      return 600;
    }
  }

  /**
   * Test methods of one class.
   *
   * @param isSplit whether the class has other tests of the same tier
   */
  record Methods(Pass pass, List<Case> cases, boolean isSplit, Share slice) implements Unit {
    String className() {
      return cases.getFirst().className();
    }

    @Override
    public String name() {
      Case first = cases.getFirst();
      String name = pass.label(first.tier()) + ":" + className();
      return first.slices() == 0 ? name : name + "#" + first.method() + ":" + slice;
    }

    @Override
    public Tier tier() {
      return pass.tier(cases.getFirst());
    }

    @Override
    public Load load() {
      if (hasTag("alone")) {
        return Load.ALONE;
      }
      return className().startsWith("multijvm.") ? Load.SWARM : Load.HOST;
    }

    @Override
    public boolean hasTag(String tag) {
      return cases.stream().anyMatch(test -> test.tags().contains(tag));
    }

    @Override
    public int defaultSeconds() {
      if (cases.getFirst().slices() > 0) {
        return 400;
      } else if (load() == Load.SWARM) {
        return 120 + 30 * cases.size();
      }
      return className().startsWith("e2e.") ? 50 + 10 * cases.size() : 15 + 3 * cases.size();
    }

    /** Returns its pattern for Surefire's {@code -Dtest}. */
    String pattern() {
      String methods = String.join("+", cases.stream().map(Case::method).toList());
      return Case.ROOT_PACKAGE + className() + (isSplit ? "#" + methods : "");
    }

    /** Returns the arguments of {@code skep test-again} that follow the patterns. */
    String options() {
      return "%s-Dgroups=%s -D%s=%s"
          .formatted(
              pass == Pass.MODERN_ENGINE ? "modern-engine " : "",
              cases.getFirst().tier().tags(),
              Share.SLICE_PROPERTY,
              slice);
    }
  }
}
