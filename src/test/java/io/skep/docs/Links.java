package io.skep.docs;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** Checks the relative links of a page. */
final class Links {
  /** Inline links, definitions of reference links, and attributes in HTML. */
  private static final Pattern TARGET =
      Pattern.compile("(?m)(?:]\\(|^\\[[^]^\\n]+]: +|\\b(?:src|href)=\")([^\\s)\"]+)");

  private static final Pattern ABSOLUTE = Pattern.compile("[a-z][a-z+]*:.*");
  private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.*)$");
  private static final Pattern HTML_ANCHOR = Pattern.compile("<a (?:id|name)=\"([^\"]+)\"");

  /** The anchors of each page, by its text. */
  private static final Map<String, Set<String>> ANCHORS = new ConcurrentHashMap<>();

  private Links() {}

  static List<String> faults(Page page) {
    List<String> faults = new ArrayList<>();
    for (Page.Piece link : relative(page)) {
      Path file = file(page, link.text());
      String anchor = link.text().replaceFirst("[^#]*#?", "");
      if (!Files.exists(file)) {
        faults.add(page.fault(link.line(), "the link " + link.text() + " leads to no file"));
      } else if (!anchor.isEmpty()
          && file.toString().endsWith(".md")
          && !ANCHORS
              .computeIfAbsent(Sources.read(file), _ -> anchors(Page.read(file)))
              .contains(anchor)) {
        faults.add(page.fault(link.line(), "the link " + link.text() + " leads to no heading"));
      }
    }
    return faults;
  }

  /** Returns the files to which a page links. */
  static List<Path> targets(Page page) {
    return relative(page).stream().map(link -> file(page, link.text())).toList();
  }

  private static List<Page.Piece> relative(Page page) {
    return Page.find(TARGET, page.withoutCode()).stream()
        .filter(link -> !ABSOLUTE.matcher(link.text()).matches())
        .toList();
  }

  private static Path file(Page page, String link) {
    String path = URLDecoder.decode(link.replaceFirst("#.*", ""), StandardCharsets.UTF_8);
    return path.isEmpty() ? page.file() : page.file().resolveSibling(path).normalize();
  }

  /** Derives anchors from headings as GitHub does, which numbers those that are repeated. */
  private static Set<String> anchors(Page page) {
    Set<String> anchors = new HashSet<>();
    for (Page.Piece heading : Page.find(HEADING, page.prose())) {
      String anchor =
          heading
              .text()
              .strip()
              .replaceAll("]\\([^)]*\\)", "")
              .toLowerCase(Locale.ROOT)
              .replaceAll("[^\\p{L}\\p{N} _-]", "")
              .replace(' ', '-');
      String unique = anchor;
      for (int repeat = 1; !anchors.add(unique); repeat++) {
        unique = anchor + "-" + repeat;
      }
    }
    Page.find(HTML_ANCHOR, page.prose()).forEach(anchor -> anchors.add(anchor.text()));
    return anchors;
  }
}
