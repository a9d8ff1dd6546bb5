/// Text that people write and save: [sampo.util.text.TextDecoder] reads files in the encodings of
/// editors and shells, [sampo.util.text.Characters] finds what a reader of a value cannot see.
@NullMarked
package sampo.util.text;

import org.jspecify.annotations.NullMarked;
