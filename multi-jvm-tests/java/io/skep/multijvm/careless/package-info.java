/**
 * The careless operator: random commands and faults against PostgreSQL on three hosts, with the
 * laws for local volumes checked after each. It uses only what a user sees, so it runs against any
 * release.
 */
@NullMarked
package io.skep.multijvm.careless;

import org.jspecify.annotations.NullMarked;
