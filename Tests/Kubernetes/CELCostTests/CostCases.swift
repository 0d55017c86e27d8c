/// Each rule is followed by its estimated cost.
let costCases = #"""
  self.count > 0 && has(self.name) || !(self.count in [1, 2])
    19
  self.name == 'a fairly long literal' || self.name < self.text
    13
  self.name.startsWith('a fairly long literal') && self.text.contains(self.name)
    409
  self.text.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$') && matches(self.text, 'a+')
    712
  (self.name + self.text).size() > 0 && string(bytes(self.text)) != self.text
    714
  (self.count > 0 ? self.name : self.text).endsWith(self.name + '.')
    17
  self.name in self.names && self.name in self.labels && self.labels[self.name] == self.text
    36
  self.names.all(a, self.names.exists_one(b, a == b))
    2163
  self.labels.all(k, k.matches('a+') && self.labels[k].matches('a+'))
    115
  self.labels.all(k, v, v.contains(self.name)) && self.names.exists(i, v, i > 0 && v == self.text)
    390
  self.names.map(n, n + n).filter(n, n != '').all(n, n.size() > 0)
    697
  self.names.map(n, n + n).all(n, n.contains(self.name))
    462
  self.names.transformMap(i, n, n).all(k, k > 0) && self.names.transformList(i, n, i).size() > 0
    401
  ['a', 'a fairly long literal'].all(s, self.text.contains(s)) && {'a': self.text}['a'].contains(self.name)
    458
  self.?name.orValue('') == self.text || self.?count == optional.of(1)
    109
  self.?name.optMap(n, n.size()).hasValue() && self.labels[?'a'].hasValue()
    24
  dyn(self.text).contains(self.name) && dyn(self.names)[0] == self.name
    411
  self.either == self.text || self.either < 5 || self.either.matches('a+')
    314682
  self.text.lowerAscii().trim().substring(1).indexOf('a') > self.text.charAt(0).size()
    407
  self.text.replace('a', 'bcd').contains(self.name) && self.name.replace(self.name, self.name).contains(self.text)
    18220
  self.text.split(',').all(s, s != '') && self.text.split(',', 3).all(s, s != '')
    4418
  self.names.join(', ').contains(self.name) && strings.quote(self.text).contains('%s is long'.format([1]) == '' ? 'a' : 'b')
    653
  self.text.findAll('[0-9]+').all(s, s != '') && self.text.find('a+').contains(self.name)
    4710
  self.names.isSorted() && self.names.indexOf('a') > 0 && [1, 2].sum() > 0
    178
  self.names.sort() == self.names.distinct().reverse().slice(1, 3)
    1357
  self.items.sortBy(i, i.name).size() > lists.range(7).size() && [self.names].flatten().size() > 0
    284
  sets.contains(self.names, ['a']) && sets.equivalent(self.names, self.names)
    546
  url(self.text) == url(self.text) && isURL(self.text) && url(self.name).getHost() != ''
    314
  cidr(self.text).containsIP(self.text) && cidr(self.name).containsCIDR(cidr(self.name)) && ip.isCanonical(self.text)
    429
  cidr(self.name).ip() == ip(self.name) && quantity(self.text) == quantity('1') && semver(self.name).major() > 0
    126
  format.uuid().validate(self.text).hasValue() && format.uuid() == format.uri()
    3213
  self.items.all(i, i.tags.all(t, t != ''))
    185
  self.items.all(i, i.tags.all(t, t != i.name))
    2845
  self.items.all(i, i.name != '' && i.tags.exists(t, self.items.exists(j, t in j.tags)))
    3244
  self.items[0].tags.all(t, t.contains(self.items[0].name))
    125
  """#
