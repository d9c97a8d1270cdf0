/**
 * The daemon's components that API routes use, and the gate that sends each request to a node that
 * can answer it.
 */
@NullMarked
package io.skep.api.gate;

import org.jspecify.annotations.NullMarked;
