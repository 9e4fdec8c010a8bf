def act_2(st, s, out, o, tmp):
    w0 = ld(st, s)
    if w0 & 0x1800000000000 == 0:
        b9 = 0
        if (not (w0 & 0x3e0000 == 0)) and (not (w0 & 0xf8000000 == 0)):
            x5 = ((((w0 >> 17) & 0x3fffffff) & 30) >> 1) | ((((w0 >> 17) & 0x3fffffff) & 0x7800) >> 11)
            b9 = (x5 & 4 != 0) or (popcount(x5) <= 0) or (x5 & 13 == 1)
        b18 = 1
        if not b9:
            b17 = 0
            if (not (w0 & 0x3e0000 == 0)) and (not (w0 & 0x3e000000000 == 0)):
                x13 = ((((w0 >> 17) & 0x3fffffff) & 30) >> 1) | ((((w0 >> 17) & 0x3fffffff) & 0x1e00000) >> 21)
                b17 = (x13 & 4 != 0) or (popcount(x13) <= 0) or (x13 & 13 == 1)
            b18 = b17
        b27 = 1
        if not b18:
            b26 = 0
            if (not (w0 & 0xf8000000 == 0)) and (not (w0 & 0x3e000000000 == 0)):
                x22 = ((((w0 >> 17) & 0x3fffffff) & 0x7800) >> 11) | ((((w0 >> 17) & 0x3fffffff) & 0x1e00000) >> 21)
                b26 = (x22 & 4 != 0) or (popcount(x22) <= 0) or (x22 & 13 == 1)
            b27 = b26
        if b27:
            sto(out, o, w0 | 0x800000000000)
            o = o + 1
        b35 = 0
        if (not (w0 & 0x3e0000 == 0)) and (not (w0 & 0xf8000000 == 0)):
            x31 = ((((w0 >> 17) & 0x3fffffff) & 30) >> 1) | ((((w0 >> 17) & 0x3fffffff) & 0x7800) >> 11)
            b35 = (x31 & 8 != 0) or (popcount(x31) <= 0) or (x31 & 14 == 2)
        b44 = 1
        if not b35:
            b43 = 0
            if (not (w0 & 0x3e0000 == 0)) and (not (w0 & 0x3e000000000 == 0)):
                x39 = ((((w0 >> 17) & 0x3fffffff) & 30) >> 1) | ((((w0 >> 17) & 0x3fffffff) & 0x1e00000) >> 21)
                b43 = (x39 & 8 != 0) or (popcount(x39) <= 0) or (x39 & 14 == 2)
            b44 = b43
        b53 = 1
        if not b44:
            b52 = 0
            if (not (w0 & 0xf8000000 == 0)) and (not (w0 & 0x3e000000000 == 0)):
                x48 = ((((w0 >> 17) & 0x3fffffff) & 0x7800) >> 11) | ((((w0 >> 17) & 0x3fffffff) & 0x1e00000) >> 21)
                b52 = (x48 & 8 != 0) or (popcount(x48) <= 0) or (x48 & 14 == 2)
            b53 = b52
        if b53:
            sto(out, o, w0 | 0x1000000000000)
            o = o + 1
    if w0 & 0x6000000000000 == 0:
        b62 = 0
        if (not (w0 & 0x7c00000 == 0)) and (not (w0 & 0x1f00000000 == 0)):
            x58 = ((((w0 >> 17) & 0x3fffffff) & 0x3c0) >> 6) | ((((w0 >> 17) & 0x3fffffff) & 0xf0000) >> 16)
            b62 = (x58 & 4 != 0) or (popcount(x58) <= 0) or (x58 & 13 == 1)
        b71 = 1
        if not b62:
            b70 = 0
            if (not (w0 & 0x7c00000 == 0)) and (not (w0 & 0x7c0000000000 == 0)):
                x66 = ((((w0 >> 17) & 0x3fffffff) & 0x3c0) >> 6) | ((((w0 >> 17) & 0x3fffffff) & 0x3c000000) >> 26)
                b70 = (x66 & 4 != 0) or (popcount(x66) <= 0) or (x66 & 13 == 1)
            b71 = b70
        b80 = 1
        if not b71:
            b79 = 0
            if (not (w0 & 0x1f00000000 == 0)) and (not (w0 & 0x7c0000000000 == 0)):
                x75 = ((((w0 >> 17) & 0x3fffffff) & 0xf0000) >> 16) | ((((w0 >> 17) & 0x3fffffff) & 0x3c000000) >> 26)
                b79 = (x75 & 4 != 0) or (popcount(x75) <= 0) or (x75 & 13 == 1)
            b80 = b79
        if b80:
            sto(out, o, w0 | 0x2000000000000)
            o = o + 1
        b88 = 0
        if (not (w0 & 0x7c00000 == 0)) and (not (w0 & 0x1f00000000 == 0)):
            x84 = ((((w0 >> 17) & 0x3fffffff) & 0x3c0) >> 6) | ((((w0 >> 17) & 0x3fffffff) & 0xf0000) >> 16)
            b88 = (x84 & 8 != 0) or (popcount(x84) <= 0) or (x84 & 14 == 2)
        b97 = 1
        if not b88:
            b96 = 0
            if (not (w0 & 0x7c00000 == 0)) and (not (w0 & 0x7c0000000000 == 0)):
                x92 = ((((w0 >> 17) & 0x3fffffff) & 0x3c0) >> 6) | ((((w0 >> 17) & 0x3fffffff) & 0x3c000000) >> 26)
                b96 = (x92 & 8 != 0) or (popcount(x92) <= 0) or (x92 & 14 == 2)
            b97 = b96
        b106 = 1
        if not b97:
            b105 = 0
            if (not (w0 & 0x1f00000000 == 0)) and (not (w0 & 0x7c0000000000 == 0)):
                x101 = ((((w0 >> 17) & 0x3fffffff) & 0xf0000) >> 16) | ((((w0 >> 17) & 0x3fffffff) & 0x3c000000) >> 26)
                b105 = (x101 & 8 != 0) or (popcount(x101) <= 0) or (x101 & 14 == 2)
            b106 = b105
        if b106:
            sto(out, o, w0 | 0x4000000000000)
            o = o + 1
    return o

def inv_agreement_0(st, s, tmp):
    w0 = ld(st, s)
    return (((not (w0 & 0x88000000000000 == 0x88000000000000)) and (not (w0 & 0x808000000000000 == 0x808000000000000)) and (not (w0 & 0x880000000000000 == 0x880000000000000)) and (not (w0 & 0x220000000000000 == 0x220000000000000)) and (not (w0 & 0x2020000000000000 == 0x2020000000000000)) and (not (w0 & 0x2200000000000000 == 0x2200000000000000))) or ((not (w0 & 0x110000000000000 == 0x110000000000000)) and (not (w0 & 0x1010000000000000 == 0x1010000000000000)) and (not (w0 & 0x1100000000000000 == 0x1100000000000000)) and (not (w0 & 0x440000000000000 == 0x440000000000000)) and (not (w0 & 0x4040000000000000 == 0x4040000000000000)) and (not (w0 & 0x4400000000000000 == 0x4400000000000000)))) and (((not (w0 & 0x110000000000000 == 0x110000000000000)) and (not (w0 & 0x1010000000000000 == 0x1010000000000000)) and (not (w0 & 0x1100000000000000 == 0x1100000000000000)) and (not (w0 & 0x440000000000000 == 0x440000000000000)) and (not (w0 & 0x4040000000000000 == 0x4040000000000000)) and (not (w0 & 0x4400000000000000 == 0x4400000000000000))) or ((not (w0 & 0x88000000000000 == 0x88000000000000)) and (not (w0 & 0x808000000000000 == 0x808000000000000)) and (not (w0 & 0x880000000000000 == 0x880000000000000)) and (not (w0 & 0x220000000000000 == 0x220000000000000)) and (not (w0 & 0x2020000000000000 == 0x2020000000000000)) and (not (w0 & 0x2200000000000000 == 0x2200000000000000))))

def check(st, s, a, tmp):
    if a == 1:
        k0 = ~(gather(ld(st, s), 0x7ff87ffffffe0000) << 0)
        p = 0 + 1 * lshr(wmul(0 ^ k0, -7046029254386353131), 52)
        if ld(tmp, p + 0) ^ k0:
            r = inv_promises_truthful_0(st, s, tmp)
            if r != 1:
                return r
            sto(tmp, p + 0, k0)
        return 1
    if a == 2:
        r = inv_validity_0(st, s, tmp)
        if r != 1:
            return r
        return 1
    if a == 3:
        k0 = ~(gather(ld(st, s), 0x7ffffffffffe0000) << 0)
        p = 4096 + 1 * lshr(wmul(0 ^ k0, -7046029254386353131), 52)
        if ld(tmp, p + 0) ^ k0:
            r = inv_agreement_0(st, s, tmp)
            if r != 1:
                return r
            r = inv_validity_0(st, s, tmp)
            if r != 1:
                return r
            r = inv_promises_truthful_0(st, s, tmp)
            if r != 1:
                return r
            sto(tmp, p + 0, k0)
        return 1
    return 1
def within(st, s, tmp):
    return 1
def terminal(st, s, tmp):
    return 0
def reached(st, s, left, tmp):
    if left & 1:
        r = see_0_agreement(st, s, tmp)
        if r < -1:
            return r
        if r == 1:
            left = left - 1
    if left & 2:
        r = see_1_validity(st, s, tmp)
        if r < -1:
            return r
        if r == 1:
            left = left - 2
    if left & 4:
        r = see_2_promises_truthful(st, s, tmp)
        if r < -1:
            return r
        if r == 1:
            left = left - 4
    return left
def steps(st, s, out, t, a, tmp):
    return 1
def still(st, s, tmp):
    return 1
def all_steps(st, s, out, t, tmp):
    return 1
def canonical(st, s, tmp):
    return 0

def inv_promises_truthful_0(st, s, tmp):
    w0 = ld(st, s)
    b2 = 0
    x3 = (w0 >> 17) & 0x3fffffff
    while x3:
        i1 = ctz(x3)
        x3 = x3 & (x3 - 1)
        b5 = 1
        if not T1[i1]:
            if not T2[i1]:
                return -1
            x4 = (((T3[i1] * 2) + T4[i1]) * 2) + T5[i1]
            b5 = (((w0 >> 51) & 0xfff) & (1 << x4)) != 0
        if (not b5) or ((((w0 >> 51) & 0xfff) & T6[i1]) != 0):
            b2 = 1
            break
    return not b2
