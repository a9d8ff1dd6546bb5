package org.apache.pekko;

/// Not a part of Pekko. It lets `sampo.spring.PekkoPlaceholders` define a type in this package.
interface SampoAnchor {}
