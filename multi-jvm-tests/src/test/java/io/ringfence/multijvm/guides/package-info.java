/** Projects outside this repository, built and run as the guides describe. */
package io.ringfence.multijvm.guides;
