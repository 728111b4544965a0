/** Many groups in one application. */
package io.ringfence.multijvm.groups;
