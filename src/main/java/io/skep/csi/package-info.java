/** What Skep needs of a CSI driver, and the requests that the steps of a volume turn into. */
@NullMarked
package io.skep.csi;

import org.jspecify.annotations.NullMarked;
