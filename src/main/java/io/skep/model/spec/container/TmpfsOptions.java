package io.skep.model.spec.container;

import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Options of a tmpfs mount; size in bytes, mode as Unix permission bits. */
@DockerJson
public record TmpfsOptions(
    @OmitZero long sizeBytes, @OmitZero long mode, @Nullable List<List<String>> options) {
  private static final Pattern EXTENDED_OPTION =
      Pattern.compile(
          "[ug]id=\\d{1,10}|nr_(inodes|blocks)=\\d{1,19}[kmgKMG]?|suid|dev|a?sync|dirsync"
              + "|(no)?(atime|diratime|relatime|strictatime)");

  /** Whether an option, such as {@code uid=1000}, is one that Skep supports and Swarm does not. */
  public static boolean isExtendedOption(String option) {
    return EXTENDED_OPTION.matcher(option).matches();
  }

  public TmpfsOptions {
    options = Immutable.list(options);
  }
}
