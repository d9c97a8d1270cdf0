package io.skep.api.access;

import io.skep.access.Kind;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.RequestFilter;
import io.skep.api.http.RequestTarget;
import io.skep.api.proxy.EngineProxy;
import io.skep.api.record.RecordingMode;
import io.skep.api.record.RequestRecorder;
import io.skep.audit.record.RequestLog;
import java.io.IOException;
import java.util.Set;

/** Runs the access filter, then audits the request as the route table {@code routes.txt} says. */
public final class RecordingFilter implements RequestFilter {
  private final RequestFilter access;
  private final RequestRecorder recorder;

  public RecordingFilter(
      RequestFilter access,
      RequestLog log,
      SwarmLifecycle lifecycle,
      EngineProxy engine,
      Sessions sessions) {
    this.access = access;
    this.recorder =
        new RequestRecorder(
            log, lifecycle, engine, token -> sessions.find(Tokens.fingerprint(token)));
  }

  @Override
  public void apply(IncomingRequest request) throws IOException {
    access.apply(request);
    RouteRule rule = RouteRule.of(request);
    if (rule.kind() == Kind.HISTORY || request.target().path().startsWith("/skep/v1/why/")) {
      recorder.flush(); // a client that reads the audit log should see all earlier requests
    }
    recorder.record(request, recording(rule, request.head().method(), request.target()));
  }

  /**
   * Returns how to record a request. Reads are not recorded. Without a rule, a path with {@code ..}
   * or an encoded slash is never a read, because the engine may route it differently than Skep.
   */
  static RecordingMode recording(RouteRule rule, String method, RequestTarget target) {
    if (!rule.equals(RouteRule.FALLBACK)) {
      return rule.recording();
    }
    return Set.of("GET", "HEAD", "OPTIONS").contains(method) && RouteRule.hasUnambiguousPath(target)
        ? RecordingMode.PLAIN_READ
        : RecordingMode.BY_NODE; // this node records the request and its outcome
  }
}
