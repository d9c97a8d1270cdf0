/**
 * Calls CSI drivers with gRPC. Nothing else uses that library, so it is loaded only for a driver.
 */
@NullMarked
package io.skep.agent.csi.grpc;

import org.jspecify.annotations.NullMarked;
