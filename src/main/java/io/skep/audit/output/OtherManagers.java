package io.skep.audit.output;

import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Remote calls to the other managers' replicas of the output of failed tasks. A manager is
 * addressed by its control port, and each call has a timeout.
 */
public interface OtherManagers {
  /** Calls {@link OutputStore#digests} on that manager. */
  CompletionStage<Map<String, String>> digests(String address);

  /** Calls {@link OutputStore#merge} on that manager. */
  CompletionStage<KeptOutput> merge(String address, KeptOutput output);
}
