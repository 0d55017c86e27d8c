/// Each expression is followed by its result and runtime cost, or by its error.
let libraryCases = #"""
  'añb'.charAt(1) == 'ñ' && 'a'.charAt(1) == ''
    true, cost 3
  'a'.charAt(2) == ''
    error: index out of range: 2
  'e\u0301e'.indexOf('e', 1) == 2 && 'e\u0301'.substring(1) == '\u0301'
    true, cost 3
  'aabaaab, aabaab'.indexOf('aabaab') == 9 && 'aaa'.lastIndexOf('aa') == 1
    true, cost 3
  'ab'.indexOf('', 7) == 7 && 'ab'.lastIndexOf('b', 2) == -1 && 'ab'.lastIndexOf('') == 2
    true, cost 3
  'ab'.indexOf('a', -1) == 0
    error: index out of range: -1
  'ÄbC'.lowerAscii() == 'Äbc' && 'äb{'.upperAscii() == 'äB{'
    true, cost 4
  'aaa'.replace('aa', 'b') == 'ba' && 'añ'.replace('', '-') == '-a-ñ-' && 'aaa'.replace('a', '', 2) == 'a'
    true, cost 6
  'a,,b,'.split(',') == ['a', '', 'b', ''] && 'a,b,c'.split(',', 2) == ['a', 'b,c'] && ''.split(',') == ['']
    true, cost 5
  'añb'.split('') == ['a', 'ñ', 'b'] && 'abc'.split('', 2) == ['a', 'bc'] && ''.split('') == []
    true, cost 4
  'abc'.substring(2, 1) == ''
    error: invalid substring range. start: 2, end: 1
  'abc'.substring(1, 4) == ''
    error: index out of range: 4
  ' \u00a0a b\n'.trim() == 'a b' && ['first', 'second'].join(', ') == 'first, second'
    true, cost 7
  strings.quote('a"\n\\é') == r'"a\"\n\\é"'
    true, cost 2
  '%s has %d%% of %x, %o, %b'.format(['it', 5, 'hi', 8u, -2]) == 'it has 5% of 6869, 10, -10'
    true, cost 6
  '%.2f %f %.0f %f'.format([1234567.891, -0.5, 2.5, '-Infinity']) == '1,234,567.89 -0.500000 2 -∞'
    true, cost 5
  '%e|%.20e'.format([1052.25, -0.00123]) == '1.052250×10⁰³|     -1.230000×10⁻⁰³'
    true, cost 5
  '%s'.format([{'b': [1.5, b'x', null], 'a': duration('1m')}]) == '{"a":duration("60s"), "b":[1.500000, b"x", null]}'
    true, cost 6
  '%d'.format([1.5]) == ''
    invalid: error during formatting: decimal clause can only be used on integers, was given double
  '%d'.format([dyn('a')]) == ''
    error: error during formatting: decimal clause can only be used on integers, was given string
  '%s'.format([1, 2]) == ''
    invalid: too many arguments supplied to string.format (expected 1, got 2)
  '%s %s'.format([1]) == ''
    invalid: index 1 out of range
  '%s'.format([[url('/')]]) == ''
    invalid: error during formatting: string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, types, durations, and timestamps, was given kubernetes.URL
  '%z'.format([1]) == ''
    invalid: could not parse formatting clause: unrecognized formatting clause "z"
  'a1b22'.find('[0-9]+') == '1' && 'a1b22'.findAll('[0-9]+') == ['1', '22'] && 'a1b2'.findAll('\\d', 1) == ['1']
    true, cost 8
  'a'.find('(') == ''
    invalid: error parsing regexp: missing closing ): `(`
  'a'.find('(' + 'a') == ''
    error: Illegal regex: error parsing regexp: missing closing ): `(a`
  'a'.matches('[')
    invalid: invalid matches argument
  duration('1x') > duration('1s')
    invalid: invalid duration argument
  timestamp('today') > timestamp(0)
    invalid: invalid timestamp argument
  timestamp(253402300800) > timestamp(0)
    invalid: invalid timestamp argument
  timestamp('2024-01-01') > timestamp(0)
    invalid: invalid timestamp argument
  '%s'.format([b'\xff']) == ''
    error: error during formatting: could not convert argument "invalid UTF-8 in bytes, cannot convert to string" to string
  [1, 'a'].size() == 2
    invalid: expected type 'int' but found 'string'
  [1, 2, 3].slice(1, 3) == [2, 3] && [1, 2].reverse() == [2, 1] && lists.range(3) == [0, 1, 2]
    true, cost 43
  [1].slice(0, 2) == []
    error: cannot slice(0, 2), list is length 1
  [[1], [2, 3]].flatten() == [1, 2, 3] && [[[1]], [[2]]].flatten(5) == [1, 2]
    true, cost 36
  ['b', 'a', 'b'].distinct() == ['b', 'a'] && ['b', 'a'].sort() == ['a', 'b']
    true, cost 50
  ['ccc', 'a', 'bb'].sortBy(s, s.size()) == ['a', 'bb', 'ccc']
    true, cost 75
  [dyn(1), dyn('a')].sort() == []
    error: list elements must have the same type
  lists.range(1000).distinct().size() > 0
    error: operation cancelled: actual cost limit exceeded
  [1, 1, 2].isSorted() && ![2, 1].isSorted() && [3, 1, 2].min() == 1 && ['a long string', 'b'].max() == 'b'
    true, cost 12
  [1, 2].sum() == 3 && [0.5, 1.0].sum() == 1.5 && [duration('1s'), duration('1m')].sum() == duration('61s')
    true, cost 9
  [9223372036854775807, 1].sum() == 0
    error: integer overflow
  [1].slice(0, 0).max() == 0
    error: max called on empty list
  [1, 2, 1].indexOf(1) == 0 && [1, 2, 1].lastIndexOf(1) == 2 && [[1]].lastIndexOf([2]) == -1
    true, cost 10
  sets.contains([1, 2, 3], [3, 1]) && sets.equivalent([1, 1], [1]) && !sets.intersects([1], [2])
    true, cost 15
  url('HTTPS://me@[::1]:80/a b?x=1#top').getHost() == '[::1]:80' && url('HTTPS://a').getScheme() == 'https'
    true, cost 9
  url('https://[::1]:80').getHostname() == '::1' && url('https://a:80').getPort() == '80' && url('/').getPort() == ''
    true, cost 10
  url('/a b/é').getEscapedPath() == '/a%20b/%C3%A9' && url('/a%2fb#c').getEscapedPath() == '/a%2fb'
    true, cost 7
  url('/?a=1&b=x+y&a=%32&c&d=%&e=1;2').getQuery() == {'a': ['1', '2'], 'b': ['x y'], 'c': ['']}
    true, cost 5
  isURL('mailto:a@b') && !isURL('a/b') && !isURL('http://a b') && !isURL('http://a#b') && url('/a') == url('/a')
    true, cost 10
  url('http://a:b/') == url('/')
    error: URL parse error during conversion from string: parse "http://a:b/": invalid port ":b" after host
  url('/%zz') == url('/')
    error: URL parse error during conversion from string: parse "/%zz": invalid URL escape "%zz"
  ip('10.0.0.1').family() == 4 && ip('::1').isLoopback() && ip('::').isUnspecified() && string(ip('0::A')) == '::a'
    true, cost 10
  ip('10.0.0.1').isGlobalUnicast() && ip('fe80::1').isLinkLocalUnicast() && ip('224.0.0.1').isLinkLocalMulticast()
    true, cost 6
  !isIP('01.2.3.4') && !isIP('fe80::1%eth0') && !ip.isCanonical('2001:DB8::1') && type(ip('::1')) == net.IP
    true, cost 12
  ip('::ffff:1.2.3.4').family() == 4
    error: IPv4-mapped IPv6 address "::ffff:1.2.3.4" is not allowed
  ip('host').family() == 4
    error: IP Address "host" parse error during conversion from string: ParseAddr("host"): unable to parse IP
  cidr('10.0.0.0/8').containsIP('10.1.2.3') && !cidr('::/0').containsIP(ip('10.1.2.3'))
    true, cost 6
  cidr('10.0.0.0/8').containsCIDR('10.1.0.0/16') && !cidr('2001:db8::/64').containsCIDR(cidr('2001:db8::/32'))
    true, cost 15
  string(cidr('10.0.0.1/8')) == '10.0.0.1/8' && cidr('10.0.0.1/8').masked() == cidr('10.0.0.0/8')
    true, cost 7
  cidr('10.0.0.1/8').ip() == ip('10.0.0.1') && cidr('::/64').prefixLength() == 64 && !isCIDR('10.0.0.0/08')
    true, cost 10
  cidr('10.0.0.0/33').prefixLength() == 0
    error: network address parse error during conversion from string: network address parse error during conversion from string: netip.ParsePrefix("10.0.0.0/33"): prefix length out of range
  cidr('10.0.0.0/8').containsIP('x')
    error: no such overload
  quantity('1Ki') == quantity('1024') && quantity('1').isGreaterThan(quantity('999m')) && sign(quantity('-1')) == -1
    true, cost 9
  quantity('1k').add(5).sub(quantity('6')).asInteger() == 999 && quantity('1').compareTo(quantity('2')) == -1
    true, cost 10
  ['1.5k', '1e3', '8Gi', '0', '+05'].all(q, quantity(q).isInteger()) && !isQuantity(' 1') && !isQuantity('1K')
    true, cost 35
  ['1000m', '1.0', '1.5Gi', '10E', '100Ti', '9223372036854775807'].all(q, !quantity(q).isInteger())
    true, cost 44
  quantity('9m').asApproximateFloat() == 0.009000000000000001 && quantity('-1').asApproximateFloat() == -1.0
    true, cost 6
  quantity('1.5Gi').asApproximateFloat() == 1610612736.0 && quantity('1e400').asApproximateFloat() > 1e308
    true, cost 6
  quantity('500m').add(quantity('500m')).asInteger() == 1
    error: cannot convert value to integer
  quantity('1x') == quantity('1')
    error: quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'
  semver('1.2.3-rc.1+b').minor() == 2 && semver('1.0.0+a') == semver('1.0.0+b') && !isSemver('v1.0.0')
    true, cost 9
  semver('1.0.0-2').isLessThan(semver('1.0.0-10')) && semver('1.0.0-a').isGreaterThan(semver('1.0.0-9.a'))
    true, cost 6
  semver('1.0.0-a').compareTo(semver('1.0.0')) == -1 && semver('v01.2', true) == semver('1.2.0')
    true, cost 7
  semver('1.02.3').major() == 1
    error: Minor number must not contain leading zeroes "02"
  semver('1-a', true).major() == 1
    error: short version cannot contain PreRelease/Build meta data
  !format.dns1123Label().validate('a-b').hasValue() && format.dns1123Label().validate('a-').hasValue()
    true, cost 21
  !format.dns1035LabelPrefix().validate('a-').hasValue() && !format.named('nothing').hasValue()
    true, cost 14
  format.named('uuid').value().validate('0123456789') == optional.of(['does not match the UUID format'])
    true, cost 40
  format.uri().validate('a').value() == ['parse "a": invalid URI for request'] && format.byte() == format.byte()
    true, cost 282
  format.date().validate('2023-02-29').hasValue() && !format.datetime().validate('2024-02-29T00:00:00Z').hasValue()
    true, cost 95
  !format.qualifiedName().validate('a.b/c').hasValue() && format.labelValue().validate('a/b').hasValue()
    true, cost 30
  """#
