package io.skep.agent.docker;

import io.skep.model.spec.container.AppArmorOptions;
import io.skep.model.spec.container.CredentialSpec;
import io.skep.model.spec.container.Privileges;
import io.skep.model.spec.container.SeccompOptions;
import io.skep.model.spec.container.SelinuxContext;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts a container's privileges to Docker Engine's {@code SecurityOpt} strings. */
final class SecurityOptions {
  private SecurityOptions() {}

  static List<String> of(@Nullable Privileges privileges) {
    List<String> options = new ArrayList<>();
    if (privileges != null) {
      if (privileges.noNewPrivileges()) {
        options.add("no-new-privileges=true");
      }
      addCredentialSpec(privileges.credentialSpec(), options);
      addSelinux(privileges.selinuxContext(), options);
      addSeccomp(privileges.seccomp(), options);
      AppArmorOptions apparmor = privileges.appArmor();
      if (apparmor != null && "disabled".equals(apparmor.mode())) {
        options.add("apparmor=unconfined");
      }
    }
    return options;
  }

  private static void addCredentialSpec(@Nullable CredentialSpec spec, List<String> options) {
    if (spec != null && isSet(spec.file())) {
      options.add("credentialspec=file://" + spec.file());
    } else if (spec != null && isSet(spec.registry())) {
      options.add("credentialspec=registry://" + spec.registry());
    }
  }

  private static boolean isSet(@Nullable String value) {
    return value != null && !value.isEmpty();
  }

  private static void addSelinux(@Nullable SelinuxContext context, List<String> options) {
    if (context == null) {
      return;
    }
    if (context.disable()) {
      options.add("label=disable");
    }
    addLabel("user", context.user(), options);
    addLabel("role", context.role(), options);
    addLabel("type", context.type(), options);
    addLabel("level", context.level(), options);
  }

  private static void addLabel(String kind, @Nullable String value, List<String> options) {
    if (isSet(value)) {
      options.add("label=" + kind + ":" + value);
    }
  }

  private static void addSeccomp(@Nullable SeccompOptions seccomp, List<String> options) {
    if (seccomp == null) {
      return;
    }
    if ("unconfined".equals(seccomp.mode())) {
      options.add("seccomp=unconfined");
    } else if ("custom".equals(seccomp.mode()) && seccomp.profile() != null) {
      byte[] json = seccomp.decodedProfile();
      options.add("seccomp=" + new String(json, StandardCharsets.UTF_8));
    }
  }
}
