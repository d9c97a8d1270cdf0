package io.skep.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A page of the manual with generated parts. The text around them is edited in the page itself. */
record GeneratedPage(Path file) {
  static final String REWRITE = "mvn -Dquick test -Dtest='io/skep/docs/*' -Dskep.docs.write=true";

  private static final String END = "<!-- End of the generated part. -->";

  /** Fails unless the part made from this source has this text; rewrites it if asked to. */
  void check(String source, String text) throws IOException {
    String begin = "<!-- Generated from " + source + "; do not edit. -->";
    String page = Files.readString(file);
    assertThat(page).as("the markers in %s", file).containsSubsequence(begin, END);
    int from = page.indexOf(begin) + begin.length();
    int to = page.indexOf(END, from);
    String wanted = "\n\n" + text.strip() + "\n\n";
    if (Boolean.getBoolean("skep.docs.write")) {
      Files.writeString(file, page.substring(0, from) + wanted + page.substring(to));
    } else {
      assertThat(page.substring(from, to))
          .withFailMessage("%s differs from %s. To rewrite it, run: %s", file, source, REWRITE)
          .isEqualTo(wanted);
    }
  }
}
