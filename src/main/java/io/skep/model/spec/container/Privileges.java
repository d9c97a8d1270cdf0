package io.skep.model.spec.container;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;
import org.jspecify.annotations.Nullable;

/** Security options of a container. */
@DockerJson
public record Privileges(
    @JsonInclude @Nullable CredentialSpec credentialSpec,
    @JsonProperty("SELinuxContext") @JsonInclude @Nullable SelinuxContext selinuxContext,
    @Nullable SeccompOptions seccomp,
    @Nullable AppArmorOptions appArmor,
    @OmitZero boolean noNewPrivileges) {
  public Privileges withSeccomp(@Nullable SeccompOptions next) {
    return new Privileges(credentialSpec, selinuxContext, next, appArmor, noNewPrivileges);
  }

  /** Returns the form that Swarm stores. */
  Privileges normalized() {
    return new Privileges(
        credentialSpec == null ? null : credentialSpec.normalized(),
        selinuxContext == null ? null : selinuxContext.normalized(),
        seccomp,
        appArmor,
        noNewPrivileges);
  }
}
