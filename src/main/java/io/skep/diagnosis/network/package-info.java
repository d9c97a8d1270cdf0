/** Diagnoses why containers on different nodes cannot reach each other; runs on the leader. */
@NullMarked
package io.skep.diagnosis.network;

import org.jspecify.annotations.NullMarked;
