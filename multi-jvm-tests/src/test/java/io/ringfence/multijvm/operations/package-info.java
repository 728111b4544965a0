/** Leadership transfers and metrics. */
package io.ringfence.multijvm.operations;
