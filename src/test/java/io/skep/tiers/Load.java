package io.skep.tiers;

import java.util.Locale;

/** How much of the machine a job takes. {@code .ci/jobs} runs as many at once as this allows. */
enum Load {
  /** At most one host. */
  HOST(4),
  /** Several hosts. */
  SWARM(2),
  /** A test that asserts how long something takes. */
  ALONE(1);

  /** How many jobs with this load or a heavier one run at once. */
  final int maxAtOnce;

  Load(int maxAtOnce) {
    this.maxAtOnce = maxAtOnce;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
