package io.skep.orchestrator;

import io.skep.model.limit.Limits;
import java.util.function.BooleanSupplier;

/**
 * How far a {@link Forecast} may go.
 *
 * @param limits those of the managers, whose decisions it predicts
 * @param goesOn is asked before each round; if false, the forecast ends as incomplete
 */
public record Effort(Limits limits, BooleanSupplier goesOn) {
  /** The default limits, and as much time as it takes. */
  public static final Effort FULL = new Effort(Limits.DEFAULT, () -> true);
}
