package io.skep.multijvm.careless;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A kind of step: a command of the operator, or a fault.
 *
 * @param usage the name, and for each argument its values, separated by {@code |}. A value that is
 *     repeated is drawn more often
 * @param weight how often it is drawn, compared with the others that apply. Cheap steps and those
 *     that end an outage have more
 */
record Action(
    String usage, int weight, BiPredicate<Round, Step> applies, BiConsumer<Round, Step> perform) {

  /** The values of an argument that names a host; see {@link Round#host}. */
  static final String HOST = "data|data|data|other|third";

  static final List<Action> ALL =
      Stream.of(
              SwarmSteps.ACTIONS,
              MigrationSteps.ACTIONS,
              ServiceSteps.ACTIONS,
              NodeSteps.ACTIONS,
              EngineSteps.ACTIONS,
              DataSteps.ACTIONS)
          .flatMap(List::stream)
          .toList();

  static Action of(Step step) {
    return ALL.stream()
        .filter(action -> action.accepts(step))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no such step: " + step));
  }

  /** Draws a step that applies to the round as it is now. */
  static Step draw(Round round, RandomGenerator random) {
    int total = ALL.stream().mapToInt(Action::weight).sum();
    while (true) {
      int left = random.nextInt(total);
      int index = 0;
      while (left >= ALL.get(index).weight) {
        left -= ALL.get(index++).weight;
      }
      Step step = ALL.get(index).drawArguments(random);
      if (round.applies(step)) {
        return step;
      }
    }
  }

  private Step drawArguments(RandomGenerator random) {
    Step pattern = Step.parse(usage).getFirst();
    return new Step(
        pattern.action(),
        pattern.arguments().stream()
            .map(choices -> choices.split("\\|"))
            .map(values -> values[random.nextInt(values.length)])
            .toList());
  }

  private boolean accepts(Step step) {
    return step.toString().matches("(" + usage.replace(" ", ") (") + ")");
  }
}
