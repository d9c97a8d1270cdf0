package io.skep.model.display;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Guesses from the name of a variable, label or option whether its value is a credential. */
final class CredentialNames {
  private static final Pattern WORD_SEPARATOR = Pattern.compile("[^A-Za-z]+|(?<=[a-z])(?=[A-Z])");

  /** Words that indicate a credential at any position in the name. */
  private static final Pattern CREDENTIAL_WORD =
      Pattern.compile(
          ".*(passw(or)?d|passwort|passphrase|passcode|credential|secret(?!ar)|token(?!i[sz])).*"
              + "|.*(pass|pwd|key)|(api|access|app|private)?keys|pw|dsn|psk|salt|pepper|creds?");

  /** Words that count only at the end: {@code REDIS_AUTH}, but not {@code AUTH_BACKEND}. */
  private static final Set<String> CREDENTIAL_SUFFIXES =
      words(
          "auth basicauth authorization bearer cookie jwt pat pin sig signature hmac rootpw bindpw");

  private static final Set<String> LOOK_ALIKES =
      words(
          "bypass compass surpass encompass overpass multipass monkey donkey turkey hockey jockey"
              + " whiskey hotkey valkey pubkey publickey sitekey oldpwd passhostheader");

  /** Final words that indicate metadata about a credential, as in {@code PASSWORD_FILE}. */
  private static final Set<String> METADATA_SUFFIXES =
      words(
          "file files path dir directory location name names id ids arn ref url uri endpoint host"
              + " port domain issuer audience user username type algorithm alg format encoding"
              + " header prefix suffix field length len size bits count limit min max ttl timeout"
              + " lifetime lifespan expiry expiration expires age interval rotation days hours"
              + " minutes seconds ms enabled disabled required policy mode method provider backend"
              + " driver engine version rounds cost");

  /** Words that make a following "key" or "pass" harmless, as in {@code SORT_KEY}. */
  private static final Set<String> HARMLESS_BEFORE_KEY =
      words(
          "public pub publishable site sort partition foreign cache routing shard lookup row"
              + " idempotency object");

  private static final Set<String> HARMLESS_BEFORE_PASS =
      words("fastcgi uwsgi first second single multi");

  private CredentialNames() {}

  private static Set<String> words(String text) {
    return Set.of(text.split(" "));
  }

  static boolean isCredential(String name) {
    // In Traefik's labels, the middle parts are names that users give to routers and services.
    String relevantPart =
        name.startsWith("traefik.") ? name.substring(name.lastIndexOf('.') + 1) : name;
    List<String> words =
        WORD_SEPARATOR
            .splitAsStream(relevantPart)
            .filter(word -> !word.isEmpty())
            .map(word -> word.toLowerCase(Locale.ROOT))
            .toList();
    if (words.isEmpty()) {
      return false;
    }
    if (String.join(" ", words).endsWith("secret id")) {
      return true; // Vault's name for a password.
    }
    String last = words.getLast();
    if (METADATA_SUFFIXES.contains(last) || last.endsWith("file") || last.endsWith("path")) {
      return false;
    }
    for (int i = 0; i < words.size(); i++) {
      if (namesCredential(i == 0 ? "" : words.get(i - 1), words.get(i))) {
        return true;
      }
    }
    return CREDENTIAL_SUFFIXES.contains(last);
  }

  private static boolean namesCredential(String before, String word) {
    return switch (word) {
      case "key", "keys" -> !HARMLESS_BEFORE_KEY.contains(before);
      case "pass" -> !HARMLESS_BEFORE_PASS.contains(before);
      case "tokens" -> !Set.of("max", "min", "num", "input", "output", "new").contains(before);
      default -> !LOOK_ALIKES.contains(word) && CREDENTIAL_WORD.matcher(word).matches();
    };
  }

  /** Whether the name suggests a webhook, whose URL path acts as a credential. */
  static boolean isWebhook(String name) {
    return name.toLowerCase(Locale.ROOT).contains("webhook");
  }
}
