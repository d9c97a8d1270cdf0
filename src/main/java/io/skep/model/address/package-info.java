/** The addresses and ports that services, tasks and networks are given. */
@NullMarked
package io.skep.model.address;

import org.jspecify.annotations.NullMarked;
