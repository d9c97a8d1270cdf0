/** Finds what keeps containers of different nodes apart; for the leader. */
@NullMarked
package io.skep.diagnosis.network;

import org.jspecify.annotations.NullMarked;
