package io.skep.fuzz;

import static io.skep.fuzz.Laws.require;
import static io.skep.fuzz.Laws.requireEqual;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.skep.access.Rule;
import io.skep.audit.proof.TilePath;
import io.skep.ca.JoinToken;
import io.skep.ca.UnlockKey;
import io.skep.model.input.MomentParser;
import io.skep.model.input.When;
import io.skep.model.spec.GoDuration;
import io.skep.model.spec.Ipv4Block;
import io.skep.model.spec.node.GenericResources;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Parses a text as each kind of short value that people type. */
final class ValueTarget implements FuzzTarget {
  private static final Instant NOW = Instant.parse("2026-01-31T10:00:00Z");

  @Override
  public List<byte[]> seeds() {
    return Inputs.of(
        "1h2m3.5s",
        "10.0.9.7/24",
        "gpu=a,gpu=b,ssd=2",
        "read,update:service:team=a,b=",
        "SWMTKN-1-<<50*1>>-<<25*z>>",
        "SWMKEY-1-<<43*A>>",
        "x001/234.p/17",
        "2026-01-31T10:00:00+01:00",
        "2026-01-31",
        "1700000000.25",
        "2 hours ago",
        "1d2h");
  }

  @Override
  public List<String> words() {
    return List.of("h", "d", "ms", " ago", ".", ",", "=", ":", "*", "/", "+", "-", "Z", "T", "256");
  }

  @Override
  public int rounds() {
    return 3_000;
  }

  @Override
  public boolean accepts(byte[] input) {
    String text = new String(input, UTF_8);
    List<Boolean> accepted =
        List.of(
            readsAgain(text, GoDuration::parse, ValueTarget::inSeconds),
            readsAgain(text, Ipv4Block::parse, Ipv4Block::toString),
            readsAgain(text, UnlockKey::parse, UnlockKey::text),
            readsAgain(text, each -> JoinToken.parse(each).map(JoinToken::text), each -> each),
            readsAgain(text, refusing(each -> meaning(Rule.parse(each))), Rule::toString),
            readsAgain(text, refusing(TilePath::parse), TilePath::toString),
            readsAgain(text, ValueTarget::time, Instant::toString),
            refusing(each -> GenericResources.parse(List.of(each))).apply(text).isPresent());
    return accepted.contains(true);
  }

  /** Leaves out how the author has written a rule. */
  private static Rule meaning(Rule rule) {
    return new Rule("", rule.verbs(), rule.kinds(), rule.labels());
  }

  private static <T> boolean readsAgain(
      String text, Function<String, Optional<T>> parser, Function<T, String> writer) {
    Optional<T> value = parser.apply(text);
    value.ifPresent(
        read ->
            requireEqual(
                parser.apply(writer.apply(read)), value, "a written value reads the same"));
    return value.isPresent();
  }

  private static <T> Function<String, Optional<T>> refusing(Function<String, T> parser) {
    return text -> {
      try {
        return Optional.of(parser.apply(text));
      } catch (IllegalArgumentException refused) {
        require(refused.getMessage().contains("(expected: "), "an error says what was expected");
        return Optional.empty();
      }
    };
  }

  private static String inSeconds(Duration duration) {
    return duration.toSeconds() + "s" + duration.toNanosPart() + "ns";
  }

  private static Optional<Instant> time(String text) {
    return new MomentParser(NOW, ZoneOffset.UTC)
        .parse(text)
        .flatMap(
            when -> when instanceof When.Time time ? Optional.of(time.first()) : Optional.empty());
  }
}
