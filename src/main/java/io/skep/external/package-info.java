/** Clients of what is outside of Skep: files, programs, web servers, registries and CSI drivers. */
@NullMarked
package io.skep.external;

import org.jspecify.annotations.NullMarked;
