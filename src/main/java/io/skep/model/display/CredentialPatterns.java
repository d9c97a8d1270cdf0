package io.skep.model.display;

import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds credentials in a text by their syntax. Every pattern starts at a word boundary and repeats
 * only single characters, so that long input causes neither quadratic time nor stack overflow.
 */
final class CredentialPatterns {
  /** A value in quotes, or up to the end of the word. */
  private static final String WORD = "(?:\"([^\"]*+)\"?|'([^']*+)'?|([^\\s\"']++))";

  private static final String NAME = "(?<![\\w.-])([\\w.-]{1,200}+)";

  /** In these patterns, every group that matches is a credential. */
  private static final List<Pattern> PATTERNS =
      List.of(
          Pattern.compile(
              "(?s)-----BEGIN [A-Z0-9 ]{0,30}PRIVATE KEY[A-Z ]{0,10}-----(.*?)(?:-----END|\\z)"),
          Pattern.compile(
              "(?i)\\b(?:authorization[\"']?\\s{0,3}[:=]\\s{0,3}[\"']?(?:basic|bearer|token|digest)"
                  + "|bearer(?= [^\\s\"']{8})(?! token\\b)) ++([^\\s\"',]++)"),
          // htpasswd, crypt and Argon2; Compose files double the dollar signs
          Pattern.compile(
              "(?<!\\$)(\\$\\$?(?:apr1|2[abxy]?|[156y])\\$[\\w$./=]{6,}+"
                  + "|\\$\\$?argon2\\w{0,2}\\$[\\w$+/=,]++|\\{S?SHA}[\\w+/=]++)"),
          Pattern.compile(
              "(?<![\\w-])((?:gh[pousr]_|github_pat_|glpat-|dckr_pat_|xox[abprs]-|[sr]k_live_"
                  + "|whsec_|hvs\\.|SWMTKN-|SWMKEY-|AGE-SECRET-KEY-)[\\w+/=-]{12,}+"
                  + "|(?:sk-|skep_(?![a-z_]++\\b))[\\w-]{32,}+|eyJ[\\w-]{8,}+\\.[\\w-]++\\.[\\w-]*+)"),
          Pattern.compile(
              "(?:hooks\\.slack\\.com/\\w++|discord(?:app)?\\.com/api/webhooks"
                  + "|webhook\\.office\\.com|hc-ping\\.com)/([^\\s\"']++)"
                  + "|api\\.telegram\\.org/bot([^\\s\"'/]++)"),
          // the DSNs of Go's MySQL driver and of Oracle
          Pattern.compile(
              "(?<![^\\s\"'=])[\\w.-]++:(\\S{1,200}?)@(?:tcp|unix)\\("
                  + "|jdbc:oracle:\\w++:\\w++/([^\\s@]++)@"),
          Pattern.compile(
              "(?i)\\b(?:identified by|password)\\s++'([^']++)'|<password>([^<]++)"
                  + "|(?<![^\\s\"'])(?:requirepass|masterauth) ++([^\\s\"']++)"),
          Pattern.compile(
              "\\bcurl (?:[^;|&\\n]{0,300}? )??(?:-[a-zA-Z]{0,8}u|--user|--proxy-user)"
                  + "[ =]?[^\\s:]{1,200}+:([^\\s\"']++)"),
          programOption("mysql\\w*+|mariadb[\\w-]*+", "-p"),
          programOption("(?:redis|valkey|keydb)-cli", "-a ++"),
          programOption("sshpass|mongo\\w*+|login|cqlsh", "-p ++"),
          programOption("sqlcmd|mosquitto_[ps]ub", "-P ++"),
          programOption("ldap(?:search|add|modify|whoami)", "-w ++"));

  /** In the next four patterns, group 1 is a name, and any further groups hold its value. */
  private static final Pattern ASSIGNMENT = Pattern.compile(NAME + " ?=(?!=)");

  private static final Pattern OPTION =
      Pattern.compile("(?<![^\\s\"'])(--?[\\w.-]{2,200}+) ++(?!-)" + WORD);
  private static final Pattern FIELD =
      Pattern.compile(NAME + "\\\\?[\"']\\s{0,3}:\\s{0,3}\\\\?[\"']([^\"']*+)");

  /** A header or a line of YAML; not {@code invalid token: expired}, which is a sentence. */
  private static final Pattern HEADER =
      Pattern.compile("(?m)(?:^ {0,40}+|[\"'{]|^--header=)([\\w.-]{1,200}+): ?+([^\\r\\n\"']++)");

  private static final Pattern VALUE = Pattern.compile(" ?" + WORD);
  private static final Pattern QUERY_VALUE = Pattern.compile("([^\\s\"'&]*+)");
  private static final Pattern CONNECTION_STRING_VALUE =
      Pattern.compile("(?:\\{([^}]*+)|([^;\"'\\r\\n]++))");
  private static final Pattern AUTHORITY = Pattern.compile("://((?:(?!://)[^\\s\"<>]){1,1000}+)");
  private static final Pattern HOST_AND_PORT =
      Pattern.compile("(?:\\[[^]]*+]|[^:/?#@]*+)(?::\\d++)?[/?#,]");

  /** Values that are not secret: booleans, and references to a variable or a secret file. */
  private static final Pattern REFERENCE =
      Pattern.compile(
          "(?s)(?i:true|false|yes|no|on|off|none|null)?|/run/secrets/[\\w./-]++"
              + "|\\$\\$?(?:\\{\\w++}|\\(.*|[A-Z_][A-Z0-9_]*+)");

  private static final int MAX_USER_LENGTH = 19;

  private final String text;
  private final BitSet found = new BitSet();

  private CredentialPatterns(String text) {
    this.text = text;
  }

  private static Pattern programOption(String programs, String option) {
    return Pattern.compile("\\b(?:" + programs + ") (?:[^;|&\\n]{0,300}? )??" + option + WORD);
  }

  /** Returns the positions of the characters that belong to a credential. */
  static BitSet find(String text) {
    CredentialPatterns finder = new CredentialPatterns(text);
    for (Pattern pattern : PATTERNS) {
      for (Matcher match = pattern.matcher(text); match.find(); ) {
        finder.mark(match, 1);
      }
    }
    for (Pattern pattern : List.of(OPTION, FIELD, HEADER)) {
      for (Matcher match = pattern.matcher(text); match.find(); ) {
        if (finder.hasCredentialName(match) && !text.startsWith("//", match.end(1) + 1)) {
          finder.mark(match, 2);
        }
      }
    }
    finder.markAssignments();
    finder.markUrlUserInfo();
    return finder.found;
  }

  /** Whether the value is only a switch or a reference, even under a credential's name. */
  static boolean isReference(String value) {
    return REFERENCE.matcher(value).matches();
  }

  /** Whether group 1 names a credential. The bare name {@code key} counts only in a URL query. */
  private boolean hasCredentialName(Matcher match) {
    String name = match.group(1);
    return CredentialNames.isCredential(name)
        && (!name.toLowerCase(Locale.ROOT).equals("key") || isPrecededBy(match, "?&"));
  }

  private boolean isPrecededBy(Matcher match, String characters) {
    return match.start() > 0 && characters.indexOf(text.charAt(match.start() - 1)) >= 0;
  }

  /** Marks NAME=VALUE credentials, whose end depends on the syntax that surrounds them. */
  private void markAssignments() {
    Matcher name = ASSIGNMENT.matcher(text);
    for (int from = 0; name.find(from); ) {
      from = name.end();
      if (hasCredentialName(name)) {
        boolean isQuoted = text.startsWith("\"", from) || text.startsWith("'", from);
        Pattern pattern =
            isQuoted
                ? VALUE
                : isPrecededBy(name, "?&")
                    ? QUERY_VALUE
                    : isPrecededBy(name, ";") ? CONNECTION_STRING_VALUE : VALUE;
        Matcher value = pattern.matcher(text).region(from, text.length());
        if (value.lookingAt()) {
          mark(value, 1);
          from = value.end();
        }
      }
    }
  }

  /** Marks URL passwords. They end at the last {@code @}, because people do not encode them. */
  private void markUrlUserInfo() {
    for (Matcher url = AUTHORITY.matcher(text); url.find(); ) {
      String afterScheme = url.group(1);
      int query = afterScheme.indexOf('?', Math.max(0, afterScheme.indexOf('@')));
      int atSign = afterScheme.lastIndexOf('@', query < 0 ? afterScheme.length() : query);
      int colon = afterScheme.indexOf(':');
      // No user info: there is no @, or it comes after the host.
      if (atSign < 0 || HOST_AND_PORT.matcher(afterScheme).lookingAt()) {
        continue;
      }
      if (colon >= 0 && colon < atSign) {
        mark(url.start(1) + colon + 1, url.start(1) + atSign);
      } else if (atSign > MAX_USER_LENGTH) {
        mark(url.start(1), url.start(1) + atSign); // A long user name is a token.
      }
    }
  }

  private void mark(Matcher match, int firstGroup) {
    for (int group = firstGroup; group <= match.groupCount(); group++) {
      if (match.start(group) >= 0) {
        mark(match.start(group), match.end(group));
      }
    }
  }

  private void mark(int start, int end) {
    if (!isReference(text.substring(start, end))) {
      found.set(start, end);
    }
  }
}
