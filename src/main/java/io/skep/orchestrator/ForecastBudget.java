package io.skep.orchestrator;

import io.skep.model.limit.Limits;
import java.util.function.BooleanSupplier;

/**
 * Bounds the work of a {@link Forecast}, which simulates the effect of a change.
 *
 * @param limits the size limits of the managers whose decisions are simulated
 * @param shouldContinue checked before each round; if false, the forecast ends as incomplete
 */
public record ForecastBudget(Limits limits, BooleanSupplier shouldContinue) {
  public static final ForecastBudget UNTIMED = new ForecastBudget(Limits.DEFAULT, () -> true);
}
