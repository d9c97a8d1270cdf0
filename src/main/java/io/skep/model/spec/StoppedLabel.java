package io.skep.model.spec;

/** The label of {@code skep stop}: the service keeps its replicas and slots but runs no task. */
public final class StoppedLabel {
  public static final String LABEL = "io.skep.stopped";

  private static final String VALUE = "true";

  private StoppedLabel() {}

  public static boolean isStopped(ServiceSpec spec) {
    return spec.label(LABEL).filter(VALUE::equals).isPresent();
  }

  public static ServiceSpec stopped(ServiceSpec spec) {
    return spec.withLabel(LABEL, VALUE);
  }

  public static ServiceSpec removeFrom(ServiceSpec spec) {
    return isStopped(spec) ? spec.withoutLabel(LABEL) : spec;
  }

  /** Whether an update stops or starts the service, and changes nothing else. */
  public static boolean isPureStopOrStart(ServiceSpec current, ServiceSpec next) {
    return isStopped(current) != isStopped(next) && removeFrom(current).equals(removeFrom(next));
  }
}
