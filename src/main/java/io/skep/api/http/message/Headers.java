package io.skep.api.http.message;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The headers of a message in the order sent. Names are case-insensitive. */
public record Headers(List<Header> all) {

  public static final Headers NONE = new Headers(List.of());

  public Headers {
    all = List.copyOf(all);
  }

  public record Header(String name, String value) {}

  public Optional<String> value(String name) {
    return values(name).findFirst();
  }

  public Stream<String> values(String name) {
    return all.stream().filter(header -> header.name().equalsIgnoreCase(name)).map(Header::value);
  }

  /** Returns the headers without those whose lower-case name matches. */
  public Headers without(Predicate<String> excluded) {
    return all.stream().anyMatch(header -> excluded.test(lowerCase(header)))
        ? new Headers(all.stream().filter(header -> !excluded.test(lowerCase(header))).toList())
        : this;
  }

  private static String lowerCase(Header header) {
    return header.name().toLowerCase(Locale.ROOT);
  }

  /** Whether a comma-separated header, such as {@code Connection}, contains a token. */
  public boolean hasToken(String name, String token) {
    return values(name)
        .flatMap(value -> Stream.of(value.split(",", -1)))
        .anyMatch(part -> part.trim().equalsIgnoreCase(token));
  }

  public Headers with(String name, String value) {
    return new Headers(Stream.concat(all.stream(), Stream.of(new Header(name, value))).toList());
  }
}
