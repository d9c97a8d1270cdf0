package io.skep.model.display;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces likely credentials with {@code ***} in text that people read and share. It relies on
 * names and patterns, so it guards against accidents and is not access control.
 */
public enum SecretMasking {
  ON,
  /** The user has asked to reveal credentials. */
  OFF;

  public static final String MASK = "***";

  private static final Pattern AFTER_HOST = Pattern.compile("https?://[^/?\\s]++[/?](.++)");

  /** A random-looking part of a URL: a long word with a digit or in mixed case. */
  private static final Pattern RANDOM_PART =
      Pattern.compile("(?<=[/=])(?=[\\w-]*?(?:\\d|[a-z][A-Z]))[\\w-]{16,}+");

  private static final Pattern BARE_WORD = Pattern.compile("[^\\s\"']+");

  public static SecretMasking unlessRevealed(boolean revealed) {
    return revealed ? OFF : ON;
  }

  /** Masks the credentials of a known syntax in free text, such as an error message. */
  public String maskText(String text) {
    return maskValue("", text);
  }

  /** Masks the value of a variable, label or option; entirely if its name suggests a secret. */
  public String maskValue(String name, String value) {
    return applyMask(value, positionsToMask(name, value));
  }

  /** Returns the parts that {@link #maskValue} masks, so that callers can detect their changes. */
  public List<String> maskedParts(String name, String value) {
    BitSet hidden = positionsToMask(name, value);
    List<String> parts = new ArrayList<>();
    int from = 0;
    for (int start = hidden.nextSetBit(0); start >= 0; start = hidden.nextSetBit(from)) {
      from = hidden.nextClearBit(start);
      parts.add(value.substring(start, from));
    }
    return parts;
  }

  /** Masks the arguments of a command, and preserves their number. */
  public List<String> maskCommand(List<String> arguments) {
    // Searches each argument alone, because it may be a script, and in the joined line, because it
    // may be an option's value. In that line, NULs replace an argument's blanks and quotes.
    BitSet inLine =
        positionsToMask(
            "",
            String.join(
                " ", arguments.stream().map(word -> word.replaceAll("[\\s\"']", "\0")).toList()));
    List<String> masked = new ArrayList<>();
    int start = 0;
    boolean isScript = arguments.size() == 1;
    for (String word : arguments) {
      BitSet hidden = inLine.get(start, start + word.length());
      // unless it is an option's value, search a script only alone
      if (!hidden.get(0) && isScript) {
        hidden.clear();
      }
      hidden.or(positionsToMask("", word));
      masked.add(applyMask(word, hidden));
      isScript = word.matches("-[a-z]*c|CMD-SHELL");
      start += word.length() + 1;
    }
    return masked;
  }

  public String maskCommandLine(List<String> arguments) {
    return String.join(
        " ",
        maskCommand(arguments).stream()
            .map(word -> BARE_WORD.matcher(word).matches() ? word : PlainText.quoted(word))
            .toList());
  }

  /** Masks a webhook URL, including any random-looking part of its path, which may be a token. */
  public String maskWebhook(String url) {
    Matcher rest = AFTER_HOST.matcher(url);
    BitSet hidden = positionsToMask("", url);
    if (this == ON && rest.matches()) {
      RANDOM_PART
          .matcher(url)
          .region(rest.start(1) - 1, url.length())
          .results()
          .forEach(random -> hidden.set(random.start(), random.end()));
    }
    return applyMask(url, hidden);
  }

  private BitSet positionsToMask(String name, String value) {
    if (this == OFF) {
      return new BitSet();
    }
    BitSet hidden = CredentialPatterns.find(value);
    if (CredentialNames.isCredential(name) && !isHarmless(name, value)) {
      hidden.set(0, value.length());
    } else if (CredentialNames.isWebhook(name)) {
      Matcher rest = AFTER_HOST.matcher(value);
      if (rest.matches()) {
        hidden.set(rest.start(1), rest.end(1));
      }
    }
    return hidden;
  }

  /**
   * Whether the value is no secret despite its name, such as a switch or a reference to a secret. A
   * value that starts with {@code $} is not harmless, because no shell will expand it.
   */
  private static boolean isHarmless(String name, String value) {
    return (CredentialPatterns.isReference(value) && !value.startsWith("$"))
        || (name.equals("PWD") && value.startsWith("/"))
        || (name.endsWith("PROXY_PASS") && value.matches("https?://[^@]*+"));
  }

  private static String applyMask(String text, BitSet hidden) {
    StringBuilder masked = new StringBuilder();
    int from = 0;
    for (int start = hidden.nextSetBit(0); start >= 0; start = hidden.nextSetBit(from)) {
      masked.append(text, from, start).append(MASK);
      from = hidden.nextClearBit(start);
    }
    return masked.append(text, from, text.length()).toString();
  }
}
