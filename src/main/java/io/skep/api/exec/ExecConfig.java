package io.skep.api.exec;

import io.skep.api.http.IncomingRequest;
import io.skep.api.json.DockerMapper;
import io.skep.model.json.DockerJson;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code POST /containers/{id}/exec}. The engine receives this record, not the original
 * body, so that it runs exactly what was authorized and recorded.
 */
@DockerJson
public record ExecConfig(
    @Nullable List<String> cmd,
    @Nullable List<String> env,
    @Nullable String user,
    @Nullable String workingDir,
    @Nullable String detachKeys,
    @Nullable List<Long> consoleSize,
    boolean privileged,
    boolean tty,
    boolean detach,
    boolean attachStdin,
    boolean attachStdout,
    boolean attachStderr) {
  /** Parses the body; throws {@code ApiException} 400 if it is malformed. */
  public static ExecConfig of(IncomingRequest request) throws IOException {
    return DockerMapper.read(request.json(), ExecConfig.class);
  }
}
