package io.skep.audit.output;

import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Remote calls to the other managers' copies of the stored output of failed tasks. The address is a
 * manager's host and port for node-to-node requests, and each call has a timeout.
 */
public interface OtherManagers {
  /** Returns that manager's {@link OutputStore#digests}, to find the copies that differ. */
  CompletionStage<Map<String, String>> digests(String address);

  /** Merges a service's stored output into that manager's copy, and returns the result. */
  CompletionStage<KeptOutput> merge(String address, KeptOutput output);
}
