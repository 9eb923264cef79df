/**
 * The Lua code that replaces the commands whose result depends on the server's clock, its random numbers or its hash seed. It precedes
 * every script of a client, and a client's own use of such a command becomes a script too, so there is one implementation. Each
 * function gets the words of a command, and leaves invalid ones to the server, so that the errors are the real ones.
 */
import { inLua, isAllowedInScripts, refusalEnding } from "./commands.ts"

/** A key that expires at the simulated time t has the real deadline t + 950 years, so the server itself never expires anything. */
export const deadlineShift = 3e13

const basics = `
local own = {}
local function raw(words) return real.call(unpack(words)) end
local function int(word) return (word == '0' or string.find(word or '', '^%-?[1-9]%d*$')) and tonumber(word) end
local function whole(n) return string.format('%.0f', n) end
local function fields(list) local map = {} for i = 1, #list, 2 do map[list[i]] = list[i + 1] end return map end
local function position(words, from, option) for i = from, #words do if string.lower(words[i]) == option then return i end end end
-- A script cannot catch a refusal, because the node learns of it only from the reply.
local refusal
local function unlessRefused(...) if refusal then error({err = refusal}) end return ... end
local function refuse(what) refusal = 'ERR ' .. what .. '${refusalEnding}' unlessRefused() end`

const clock = `
local units = {ex = {1000, now}, px = {1, now}, exat = {1000, 0}, pxat = {1, 0}}
-- The server rejects a time that overflows. Others are limited to what a Lua number holds exactly.
local function deadline(word, unit)
  local t = int(word) and int(word) * units[unit][1] + units[unit][2]
  return t and math.abs(t) < 2 ^ 63 and math.min(t, 2 ^ 52)
end
local function withDeadline(words, from)
  local unit, t
  for i = from, #words - 1 do
    local word = string.lower(words[i])
    local isOperand = i > from and string.find(string.lower(words[i - 1]), '^if')
    if units[word] and word == (unit or word) and not isOperand and (int(words[i + 1]) or 0) > 0 then
      unit, t = word, deadline(words[i + 1], word)
      if t then words[i], words[i + 1] = 'pxat', whole(t + ${deadlineShift}) end
    end
  end
  local reply = raw(words)
  if t and t < now and real.call('pexpiretime', words[2]) == t + ${deadlineShift} then real.call('del', words[2]) end
  return reply
end
function own.set(words) return withDeadline(words, 4) end
function own.getex(words) return withDeadline(words, 3) end
for name, unit in pairs({setex = 'ex', psetex = 'px'}) do own[name] = function(words)
  if not deadline(words[3], unit) or int(words[3]) <= 0 then return raw(words) end
  return own.set({'set', words[2], words[4], unit, words[3]})
end end
for name, unit in pairs({expire = 'ex', pexpire = 'px', expireat = 'exat', pexpireat = 'pxat'}) do own[name] = function(words)
  local t = deadline(words[3], unit)
  if t then words[1], words[3] = 'pexpireat', t <= now and '1' or whole(t + ${deadlineShift}) end
  return raw(words)
end end
for name, unit in pairs({ttl = 'ex', pttl = 'px', expiretime = 'exat', pexpiretime = 'pxat'}) do own[name] = function(words)
  local t = real.call('pexpiretime', words[2])
  return t < 0 and t or math.floor(math.max(0, t - ${deadlineShift} - units[unit][2]) / units[unit][1] + 0.5)
end end
function own.time() return {whole(math.floor(micros / 1e6)), whole(micros % 1e6)} end`

const order = `
local function rank(name) return tonumber(string.sub(real.sha1hex(salt .. name), 1, 12), 16) + 1 end
local function sorted(list)
  local ranks = {}
  for _, name in ipairs(list) do ranks[name] = rank(name) end
  table.sort(list, function(a, b) return ranks[a] < ranks[b] end)
  return list
end
local function asSet(list)
  if protocol == 2 then return list end
  local set = {}
  for _, member in ipairs(list) do set[member] = true end
  return {set = set}
end
for _, name in ipairs({'keys', 'pubsub|channels', 'pubsub|shardchannels'}) do own[name] = function(words) return sorted(raw(words)) end end
for _, name in ipairs({'smembers', 'sinter', 'sunion', 'sdiff'}) do own[name] = function(words) return asSet(sorted(raw(words))) end end
-- A cursor is a rank. As on a real server, MATCH filters each page, so a page can be empty.
for name, all in pairs({scan = {'keys', '*'}, sscan = {'smembers'}, hscan = {'hkeys'}, zscan = {'zrange', false, 0, -1}}) do
  own[name] = function(words)
    raw(words)
    local at, hasValues = name == 'scan' and 2 or 3, name == 'hscan' or name == 'zscan'
    local names = sorted(real.call(all[1], all[2] or words[2], unpack(all, 3)))
    local cursor, option = tonumber(words[at]) or 0, position(words, at + 1, 'count')
    local left = hasValues and #names <= 128 and #names or option and int(words[option + 1]) or 10
    hasValues = hasValues and not position(words, at + 1, 'novalues') and not position(words, at + 1, 'noscores')
    words[at], words[#words + 1], words[#words + 2] = '0', 'count', '1000000000'
    local found, matching, page = raw(words)[2], {}, {}
    for i = 1, #found, hasValues and 2 or 1 do matching[found[i]] = found[i + 1] or true end
    for _, each in ipairs(names) do if rank(each) >= cursor then
      if left == 0 then return {whole(rank(each)), page} end
      left = left - 1
      if matching[each] then page[#page + 1] = each page[#page + 1] = hasValues and matching[each] or nil end
    end end
    return {'0', page}
  end
end
function own.sort(words)
  if position(words, 3, 'by') and string.find(real.call('type', words[2]).ok, 'set') then refuse('SORT BY on a set') end
  return raw(words)
end
own.sort_ro = own.sort`

const randomness = `
-- Without a count, it returns one element. With a negative count, elements can repeat.
local function sample(list, count)
  if not count then return #list > 0 and list[math.random(#list)] end
  local picked = {}
  for i = 1, #list == 0 and 0 or count < 0 and -count or math.min(count, #list) do
    picked[i] = count < 0 and list[math.random(#list)] or table.remove(list, math.random(#list))
  end
  return picked
end
local function sampleWithValues(words, list, getter)
  local picked, reply = sample(list, int(words[3])), {}
  if not words[4] then return picked end
  for _, name in ipairs(picked) do
    local value = real.call(getter, words[2], name)
    if protocol == 2 then reply[#reply + 1], reply[#reply + 2] = name, value
    else reply[#reply + 1] = {name, getter == 'zscore' and {double = tonumber(value)} or value} end
  end
  return reply
end
function own.randomkey() return sample(own.keys({'keys', '*'})) end
function own.hrandfield(words) raw(words) return sampleWithValues(words, real.call('hkeys', words[2]), 'hget') end
function own.zrandmember(words) raw(words) return sampleWithValues(words, real.call('zrange', words[2], 0, -1), 'zscore') end
function own.srandmember(words) raw(words) return sample(sorted(real.call('smembers', words[2])), int(words[3])) end
function own.spop(words)
  local count = int(words[3])
  if #words > 3 or words[3] and not (count and count >= 0 and count < 2 ^ 63) then return raw(words) end
  local picked = sample(sorted(real.call('smembers', words[2])), count or 1)
  for _, member in ipairs(picked) do real.call('srem', words[2], member) end
  return count and asSet(picked) or picked[1] or false
end`

/**
 * The server stamps the delivery of a stream's entry with its own clock, and accepts no later stamp. The simulated time is therefore
 * stored as a date before 2001. A later date is a real one, of a delivery that has just happened.
 */
const streams = `
local function toStamp(t) return whole(math.max(1, t - 1.5e12)) end
local function groupsOf(key)
  local info = real.pcall('xinfo', 'stream', key, 'full', 'count', 0)
  return info.err and {} or fields(info).groups
end
local function idleTimes(key, name)
  local idle = {}
  for _, group in ipairs(groupsOf(key)) do for _, entry in ipairs(fields(group).name == name and fields(group).pending or {}) do
    idle[entry[1]] = entry[3] > 1e12 and 0 or math.max(0, now - 1.5e12 - entry[3])
  end end
  return idle
end
local function stampDeliveries(key)
  for _, group in ipairs(groupsOf(key)) do for _, entry in ipairs(fields(group).pending) do
    if entry[3] > 1e12 then real.call('xclaim', key, fields(group).name, entry[2], 0, entry[1], 'time', toStamp(now), 'justid') end
  end end
end
local function exists(key, id) return #real.call('xrange', key, id, id) > 0 end
function own.xadd(words)
  local i, lengths = 3, {nomkstream = 1, keepref = 1, delref = 1, acked = 1, maxlen = 2, minid = 2, limit = 2}
  while lengths[string.lower(words[i] or '')] do
    i = i + lengths[string.lower(words[i])] + ((words[i + 1] == '~' or words[i + 1] == '=') and 1 or 0)
  end
  if string.find(words[i] or '', '^%a') and position(words, i, '*') then refuse('XADD ' .. string.match(words[i], '%a+')) end
  if words[i] ~= '*' then return raw(words) end
  local info = real.pcall('xinfo', 'stream', words[2])
  local last = info.err and '0' or string.match(fields(info)['last-generated-id'], '%d+')
  words[i] = (tonumber(last) > now and last or whole(now)) .. '-*'
  return raw(words)
end
function own.xreadgroup(words)
  local from = position(words, 5, 'streams') or #words
  if (position(words, 5, 'claim') or from) < from then refuse('XREADGROUP CLAIM') end
  local reply = raw(words)
  for i = from + 1, (from + #words) / 2 do stampDeliveries(words[i]) end
  return reply
end
function own.xclaim(words)
  local idle, min, i = idleTimes(words[2], words[3]), int(words[5]), 6
  if not min then return raw(words) end
  words[5] = '0'
  while string.find(words[i] or '', '^%d+%-?%d*$') do
    local id = string.gsub(words[i], '^%d+$', '%0-0')
    -- No entry has the id 0-0.
    if (idle[id] or min) < min and exists(words[2], id) then words[i] = '0-0' end
    idle[id], i = 0, i + 1
  end
  for j = i, #words - 1 do
    local option, n = string.lower(words[j]), int(words[j + 1])
    local t = n and (option == 'idle' and now - n or option == 'time' and n)
    if t then words[j], words[j + 1] = 'time', toStamp(t >= 0 and math.min(t, now) or now) end
  end
  local reply = raw(words)
  stampDeliveries(words[2])
  return reply
end
function own.xautoclaim(words)
  local key, group, consumer, min, start = unpack(words, 2, 6)
  -- After the last possible id, the real command only checks its arguments.
  words[6] = '18446744073709551615-18446744073709551615'
  raw(words)
  local option, idle, claimed, deleted = position(words, 7, 'count'), idleTimes(key, group), {}, {}
  local count = option and int(words[option + 1]) or 100
  local claim = {'xclaim', key, group, consumer, 0, false, 'time', toStamp(now), position(words, 7, 'justid') and 'justid'}
  for nth, entry in ipairs(real.call('xpending', key, group, start, '+', whole(10 * count + 1))) do
    local id = entry[1]
    if nth > 10 * count or #claimed + #deleted == count then return {id, claimed, deleted} end
    claim[6] = id
    if not exists(key, id) then deleted[#deleted + 1] = id raw(claim)
    elseif idle[id] >= int(min) then claimed[#claimed + 1] = raw(claim)[1] end
  end
  return {'0-0', claimed, deleted}
end
function own.xpending(words)
  local reply, min, count = raw(words), 0, math.huge
  if #words == 3 then return reply end
  if string.lower(words[4]) == 'idle' then
    min, count, words[5], words[8] = int(words[5]), int(words[8]), '0', '1000000000'
    reply = raw(words)
  end
  local idle, entries = idleTimes(words[2], words[3]), {}
  for _, entry in ipairs(reply) do
    entry[3] = idle[entry[1]]
    if entry[3] >= min and #entries < count then entries[#entries + 1] = entry end
  end
  return entries
end
own['xinfo|stream'] = function(words) return words[4] and refuse('XINFO STREAM FULL') or raw(words) end`

/** The names that the shim shadows. Those after `coroutine` read the real machine, or would lead to the real `redis`. */
const shadowed = [
  "redis",
  "server",
  "_G",
  "tostring",
  "pcall",
  "xpcall",
  "coroutine",
  "os",
  "collectgarbage",
  "gcinfo",
  "loadstring",
  "load",
  "getfenv",
  "setfenv",
]

const environment = `
local function replacementOf(name, subcommand, ...)
  if type(name) ~= 'string' then return end
  name = string.lower(name)
  if containers[name] and type(subcommand) == 'string' then name = name .. '|' .. string.lower(subcommand) end
  if string.find(refused, ' ' .. name .. ' ', 1, true) then refuse(string.upper(string.gsub(name, '|', ' '))) end
  return own[name], arities[name]
end
local scriptProtocol = 2
local function invoke(direct, isProtected, ...)
  local replacement, arity = replacementOf(...)
  if not replacement then return direct(...) end
  local words, count = {...}, select('#', ...)
  if count < math.abs(arity) or arity > 0 and count > arity then return direct(...) end
  for i = 1, count do
    if type(words[i]) == 'number' then words[i] = string.format('%.17g', words[i]) end
    if type(words[i]) ~= 'string' then return direct(...) end
  end
  if scriptProtocol == 3 and replacement == own.xreadgroup then refuse('XREADGROUP after redis.setresp(3)') end
  real.setresp(2)
  local ok, reply = pcall(replacement, words)
  real.setresp(scriptProtocol)
  unlessRefused()
  if ok and not reply and scriptProtocol == 3 then return nil end
  if ok then return reply end
  reply = type(reply) == 'table' and reply or {err = reply}
  return isProtected and reply or error(reply)
end
local redis, globals = {}, {}
for name, value in pairs(real) do redis[name] = value end
function redis.call(...) return invoke(real.call, false, ...) end
function redis.pcall(...) return invoke(real.pcall, true, ...) end
function redis.setresp(version) real.setresp(version) protocol, scriptProtocol = tonumber(version), tonumber(version) end
-- The node reads the server's log, and needs every write in its append-only file.
function redis.log() end
function redis.set_repl() end
redis.stamp_deliveries = stampDeliveries
for _, name in ipairs({${shadowed.map((name) => `'${name}'`)}}) do globals[name] = function() refuse(name) end end
globals.os = {clock = function() refuse('os.clock') end}
function globals.pcall(...) return unlessRefused(pcall(...)) end
function globals.xpcall(...) return unlessRefused(xpcall(...)) end
globals.coroutine = {}
for name, value in pairs(coroutine) do globals.coroutine[name] = function(...) return unlessRefused(value(...)) end end
globals.redis, globals.server, globals._G = redis, redis, globals
function globals.tostring(value)
  return type(value) == 'string' and value or (string.gsub(tostring(value), ': 0x%x+$', ': 0x0'))
end
setmetatable(globals, {__index = function(_, name) return _G[name] end})
return ${shadowed.map((name) => `globals.${name}`)}`

/** What the server reports about one of its commands. A negative arity is a minimum. */
export interface CommandInfo {
  readonly arity: number
  readonly isContainer: boolean
  /** Whether the server itself rejects it in a script. */
  readonly isNoScript: boolean
}

/** The last argument of every script. `salt` decides the order of sets and keys, and `protocol` is the RESP version of the replies. */
export const contextOf = (micros: number, salt: string, protocol: number): string =>
  `${Math.floor(micros)} ${salt} ${Math.floor(Math.random() * 2 ** 31)} ${protocol}`

/** Returns a function that puts the shim before a script. The shim is one line, so the script keeps its line numbers. */
export const shimFor = (commands: ReadonlyMap<string, CommandInfo>): ((script: string) => string) => {
  const all = [...commands]
  const refused = all.filter(([name, { isNoScript, arity, isContainer }]) => {
    const needsSubcommand = isContainer && arity < -1
    return !(isNoScript || needsSubcommand || isAllowedInScripts(name))
  })
  const shim = `local ${shadowed} = (function(real)
    local micros, salt, seed, protocol = string.match(table.remove(ARGV), '(%S+) (%S+) (%S+) (%S+)')
    local now = math.floor(micros / 1000)
    protocol = tonumber(protocol)
    math.randomseed(seed)
    local refused = ' ${refused.map(([name]) => name).join(" ")} '
    local containers = {${all.flatMap(([name, { isContainer }]) => (isContainer ? `['${name}'] = true` : []))}}
    local arities = {${all.flatMap(([name, { arity }]) => (inLua.has(name) ? `['${name}'] = ${arity}` : []))}}
    ${basics} ${clock} ${order} ${randomness} ${streams} ${environment}
  end)(redis); `
  const line = shim.replace(/^\s*--.*/gm, "").replace(/\s+/g, " ")
  return (script) => script.replace(/^(#!.*\n)?/, (shebang) => shebang + line)
}
