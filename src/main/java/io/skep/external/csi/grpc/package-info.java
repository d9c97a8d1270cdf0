/** Calls CSI drivers over gRPC. No other package uses gRPC, so it is loaded only on demand. */
@NullMarked
package io.skep.external.csi.grpc;

import org.jspecify.annotations.NullMarked;
