package io.skep.model.display;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces what looks like a credential by {@code ***}, in texts that people read and pass on. It
 * goes by names and forms, so it guards against accidents and is no access control.
 */
public enum Masking {
  /** Credentials are masked. */
  ON,
  /** The reader has asked to see them. */
  OFF;

  /** What is shown in place of a credential. */
  public static final String MASK = "***";

  private static final Pattern AFTER_HOST = Pattern.compile("https?://[^/?\\s]++[/?](.++)");

  /** In a path, a long word with a digit or in mixed case. */
  private static final Pattern RANDOM =
      Pattern.compile("(?<=[/=])(?=[\\w-]*?(?:\\d|[a-z][A-Z]))[\\w-]{16,}+");

  private static final Pattern BARE_WORD = Pattern.compile("[^\\s\"']+");

  /** Returns {@link #OFF} if the reader has asked for it, else {@link #ON}. */
  public static Masking unless(boolean revealed) {
    return revealed ? OFF : ON;
  }

  /** Masks the credentials in a text, such as an error message, which have a known form. */
  public String text(String text) {
    return value("", text);
  }

  /** Masks the value of a variable, label or option, as a whole if its name says so. */
  public String value(String name, String value) {
    return replaced(value, hidden(name, value));
  }

  /** Returns what {@link #value} leaves out, to tell whether that has changed. */
  public List<String> omitted(String name, String value) {
    BitSet hidden = hidden(name, value);
    List<String> parts = new ArrayList<>();
    int from = 0;
    for (int start = hidden.nextSetBit(0); start >= 0; start = hidden.nextSetBit(from)) {
      from = hidden.nextClearBit(start);
      parts.add(value.substring(start, from));
    }
    return parts;
  }

  /** Masks the words of a command; there are as many afterwards. */
  public List<String> command(List<String> words) {
    // Each word is searched alone, as it may be a script, and in the line, as it may be the value
    // of the option before it. There its blanks and quotes are filled, so that it stays one word.
    BitSet inLine =
        hidden(
            "",
            String.join(
                " ", words.stream().map(word -> word.replaceAll("[\\s\"']", "\0")).toList()));
    List<String> shown = new ArrayList<>();
    int start = 0;
    boolean isScript = words.size() == 1;
    for (String word : words) {
      BitSet hidden = inLine.get(start, start + word.length());
      if (!hidden.get(0) && isScript) {
        hidden.clear();
      }
      hidden.or(hidden("", word));
      shown.add(replaced(word, hidden));
      isScript = word.matches("-[a-z]*c|CMD-SHELL");
      start += word.length() + 1;
    }
    return shown;
  }

  /** Masks a command, and joins its words; those with blanks or quotes are quoted. */
  public String commandLine(List<String> words) {
    return String.join(
        " ",
        command(words).stream()
            .map(word -> BARE_WORD.matcher(word).matches() ? word : PlainText.quoted(word))
            .toList());
  }

  /** Masks the URL of a webhook, where any random part of the path may be what authorizes. */
  public String webhook(String url) {
    Matcher rest = AFTER_HOST.matcher(url);
    BitSet hidden = hidden("", url);
    if (this == ON && rest.matches()) {
      RANDOM
          .matcher(url)
          .region(rest.start(1) - 1, url.length())
          .results()
          .forEach(random -> hidden.set(random.start(), random.end()));
    }
    return replaced(url, hidden);
  }

  private BitSet hidden(String name, String value) {
    if (this == OFF) {
      return new BitSet();
    }
    BitSet hidden = CredentialForms.in(value);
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

  /** No shell expands a variable's value, so one that starts with {@code $} is taken as it is. */
  private static boolean isHarmless(String name, String value) {
    return (CredentialForms.isReference(value) && !value.startsWith("$"))
        || (name.equals("PWD") && value.startsWith("/"))
        || (name.endsWith("PROXY_PASS") && value.matches("https?://[^@]*+"));
  }

  private static String replaced(String text, BitSet hidden) {
    StringBuilder shown = new StringBuilder();
    int from = 0;
    for (int start = hidden.nextSetBit(0); start >= 0; start = hidden.nextSetBit(from)) {
      shown.append(text, from, start).append(MASK);
      from = hidden.nextClearBit(start);
    }
    return shown.append(text, from, text.length()).toString();
  }
}
