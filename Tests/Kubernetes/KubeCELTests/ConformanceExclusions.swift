/// Conformance cases that are outside Kubernetes' environment: kube-apiserver does not pass them either.
struct Exclusion {
  let reason: String
  /// A part of what happens in place of the expected result.
  let outcome: String
  /// Each line is a section and the names of cases in it.
  let cases: String

  var names: [String] {
    cases.split(separator: "\n").flatMap { line -> [String] in
      let parts: [Substring] = line.split(separator: ": ")
      return parts[1].split(separator: ", ").map { "\(parts[0])/\($0)" }
    }
  }

  static let all: [Exclusion] = [
    Exclusion(
      reason: "Kubernetes requires the items of a list or map literal to have one type.",
      outcome: "expected type '",
      cases: """
        comparisons/eq_literal: eq_list_mixed_type_numbers, eq_map_mixed_type_numbers
        comparisons/eq_literal: eq_map_value_mixed_types, not_eq_list_elem_null, not_eq_list_false_vs_types
        comparisons/eq_literal: not_eq_list_mixed_type_numbers, not_eq_list_null, not_eq_map_false_vs_types
        comparisons/eq_literal: not_eq_map_null, not_eq_map_value_null
        comparisons/in_list_literal: elem_in_mixed_type_list, elem_in_mixed_type_list_cross_type
        comparisons/in_map_literal: key_in_mixed_key_type_map, key_in_mixed_key_type_map_cross_type
        conversions/dyn: dyn_heterogeneous_list
        fields/in: mixed_numbers_and_keys_absent, mixed_numbers_and_keys_present
        fields/map_fields: map_key_int64, map_key_mixed_numbers_double_key, map_key_mixed_numbers_int_key
        fields/map_fields: map_key_mixed_numbers_uint_key, map_key_mixed_type, map_key_uint64
        fields/map_fields: map_value_mix_type
        macros/all: list_elem_type_shortcircuit
        macros/exists: list_elem_type_exhaustive, list_elem_type_shortcircuit, map_key_type_exhaustive
        macros/exists: map_key_type_shortcircuit
        macros2/all: list_elem_type_exhaustive, list_elem_type_shortcircuit
        macros2/exists: list_elem_type_exhaustive, list_elem_type_shortcircuit, map_key_type_exhaustive
        macros2/exists: map_key_type_shortcircuit
        optionals/optionals: map_key_mixed_numbers_double_key_optindex_value
        optionals/optionals: map_key_mixed_numbers_int_key_optindex_value
        optionals/optionals: map_key_mixed_numbers_uint_key_optindex_value
        optionals/optionals: map_key_mixed_type_optindex_value, optional_chaining_13
        """),
    Exclusion(
      reason: "Kubernetes does not enable field names in backticks.",
      outcome: "unsupported syntax: '`'",
      cases: """
        fields/quoted_map_fields: field_access_dash, field_access_dot, field_access_slash, has_field_dash
        fields/quoted_map_fields: has_field_dot, has_field_slash
        """),
    Exclusion(
      reason: "Kubernetes' IP library refuses IPv4-mapped addresses.",
      outcome: "IPv4-mapped IPv6 address",
      cases: """
        network_ext/ipv4: ipv4_equals_ipv6, ipv4_not_equals_ipv6
        """),
    Exclusion(
      reason: "Kubernetes has version 2 of the strings library, which lacks `reverse`.",
      outcome: "no matching overload for 'reverse'",
      cases: """
        string_ext/reverse: empty, multiple, single_character
        """),
    Exclusion(
      reason: "Version 2 of the strings library does not convert numbers for a clause.",
      outcome: "clause can only be used on",
      cases: """
        string_ext/format: NaN support for decimal, default precision for fixed-point clause with int
        string_ext/format: default precision for fixed-point clause with uint
        string_ext/format: default precision for scientific notation with int
        string_ext/format: default precision for scientific notation with uint
        string_ext/format: negative infinity support for decimal, positive infinity support for decimal
        """),
    Exclusion(
      reason:
        "Version 2 of the strings library prints exponents, infinities, lists and maps in an older form.",
      outcome: "returned",
      cases: """
        string_ext/format: NaN support for scientific notation, default precision for scientific notation
        string_ext/format: dyntype support for lists, dyntype support for maps
        string_ext/format: dyntype support for scientific notation, list support for string
        string_ext/format: map support (all key types), map support for string
        string_ext/format: negative infinity support for fixed-point
        string_ext/format: negative infinity support for scientific notation
        string_ext/format: positive infinity support for fixed-point
        string_ext/format: positive infinity support for scientific notation
        string_ext/format: scientific notation formatting clause in a string variable
        string_ext/format: scientific notation formatting clause
        string_ext/format/dyntype NaN: infinity support
        """),
    Exclusion(
      reason:
        "Kubernetes' cel-go returns a value where the specification has an error, and stored rules may rely on it.",
      outcome: "returned",
      cases: """
        fields/qualified_identifier_resolution: map_key_float, map_value_repeat_key
        optionals/optionals: map_null_entry_no_such_key, map_present_key_invalid_field
        string_ext/value_errors: indexof_out_of_range, lastindexof_out_of_range
        """),
  ]
}
