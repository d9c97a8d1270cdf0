/**
 * A strict CSI driver for tests, which start at {@link io.skep.testbed.csi.TestDriver}. It shares
 * no code with Skep's client, so that a mistake in the wire format cannot cancel itself out.
 */
@NullMarked
package io.skep.testbed.csi;

import org.jspecify.annotations.NullMarked;
